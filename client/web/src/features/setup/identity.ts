// The form with the event's title, logo, rules and links.

import { h, Refused, t, url } from "../../app.js";
import { AnswerOrder } from "../../engine/answer-order.ts";
import type { EventLink, SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";
import { fetchRulesAndLinks, type RulesAndLinks } from "../about/attachments.ts";
import type { Desk } from "../desk/desk.ts";
import { Draft } from "../desk/draft.ts";
import { closeButton, field, hint, row, section, stack, type Child, type Part } from "../desk/widgets.ts";
import { linkAddress } from "./link-address.ts";
import { smallLogo } from "./small-logo.ts";
import { fileButton, upload } from "./upload.ts";

// The server's limits (board/attachment.go).
export const TITLE_CHARS_MAX = 60;
const RULES_CHARS_MAX = 4000;
const LINKS_MAX = 5;
const LABEL_CHARS_MAX = 40;

export const identityKey = ({ settings: s }: Desk) => [s.title, s.rules_id, s.links_id, s.logo_id];

/** What the log shows of a setting's new value: the title itself, or only that it has changed. */
export const loggedValue = (key: keyof SettingsPatch, changes: SettingsPatch) => (key === "title" ? changes.title : changes[key] ? t("setup.changed") : "");

export function identitySection(desk: Desk): Part {
  return section(t("setup.identity"), () => desk.settings.title || t("setup.none"), () => identity(desk), () => identityKey(desk));
}

export function identity(desk: Desk): Child[] {
  const read = async () => {
    const seen = desk.settings; // a poll may replace them during the request
    return { seen, saved: await fetchRulesAndLinks(seen.rules_id, seen.links_id) };
  };
  return [desk.load(read, ({ seen, saved }) => [identityForm(desk, seen, saved)])];
}

const attach = async (desk: Desk, kind: string, body: Blob | string) => (body === "" ? "" : (await upload<{ id: string }>(desk, `attachments/${kind}`, body)).id);

function identityForm(desk: Desk, seen: SettingsRecord, saved: RulesAndLinks): HTMLElement {
  const draft = new Draft(desk, seen);
  const title = h("input", { value: seen.title ?? "", maxlength: TITLE_CHARS_MAX, autocomplete: "off" });
  const logoId = h("input", { value: seen.logo_id ?? "", hidden: true });
  // The rules have no maxlength, which would silently cut off a pasted text.
  const input = () => rules.setCustomValidity([...rules.value.trim()].length > RULES_CHARS_MAX ? t("setup.rulesTooLong", { n: RULES_CHARS_MAX }) : "");
  const rules = h("textarea", { rows: 4, input }, saved.rules);
  const links = linkFields(desk, saved.links);
  const save = async () => {
    const list = links.value();
    const patch: SettingsPatch = {
      title: title.value.trim(),
      logo_id: logoId.value,
      rules_id: await attach(desk, "rules", rules.value.trim()),
      links_id: await attach(desk, "links", list.length === 0 ? "" : JSON.stringify(list)),
    };
    await draft.saveEdited(patch);
  };
  return draft.form(
    field(t("setup.title"), title), logoField(desk, logoId), field(t("setup.rules_id"), rules), hint(t("setup.rulesHint")), ...links.elements,
    desk.submit(t("setup.save"), save),
  );
}

/** Sends a chosen picture at once, so that the host learns early if it is refused. id gets the result. */
function logoField(desk: Desk, id: HTMLInputElement): HTMLElement {
  const picture = h("img", { class: "logo", alt: t("setup.logo_id") });
  const choices = new AnswerOrder(); // a slow upload must not undo a later choice
  const show = (value: string, address: string) => {
    id.value = value;
    picture.hidden = remove.hidden = value === "";
    URL.revokeObjectURL(picture.src);
    if (value !== "") picture.src = address;
  };
  const remove = desk.button(t("setup.removeLogo"), () => {
    choices.outdate();
    show("", "");
    choose.querySelector("button")!.focus();
  });
  const choose = fileButton(desk, t("setup.chooseLogo"), "image/png,image/jpeg,image/gif,image/webp", Infinity, async (file) => {
    if (file.type === "image/svg+xml") throw new Refused(t("setup.noSvg"), "");
    const isNewest = choices.ask();
    const logo = await smallLogo(file);
    const attached = await attach(desk, "logo", logo);
    if (isNewest()) show(attached, URL.createObjectURL(logo));
  });
  show(id.value, url(`attachments/logo/${id.value}`).href);
  return h("div", { class: "setup-logo" }, picture, row(choose, remove), id);
}

/** Fields for all possible links. Those that are not in use are hidden. */
function linkFields(desk: Desk, saved: readonly EventLink[]): { elements: Child[]; value(): EventLink[] } {
  const rows = Array.from({ length: LINKS_MAX }, (_, i) => {
    const label = h("input", { value: saved[i]?.label ?? "", maxlength: LABEL_CHARS_MAX, autocomplete: "off", pattern: ".*\\S.*" });
    const address = h("input", { value: saved[i]?.url ?? "", inputmode: "url", autocapitalize: "off", autocomplete: "off", spellcheck: "false", placeholder: "https://" });
    const validate = () => {
      label.required = address.required = label.value + address.value !== "";
      address.setCustomValidity(address.value !== "" && linkAddress(address.value) === null ? t("setup.badAddress") : "");
    };
    const remove = closeButton(t("setup.removeLink"), () => {
      label.value = address.value = "";
      validate();
      element.hidden = true;
      add.hidden = false;
      add.focus();
    });
    const attributes = { class: "setup-link", role: "group", "aria-label": t("setup.link", { n: i + 1 }), hidden: i >= saved.length, input: validate };
    const element = h("div", attributes, field(t("setup.linkLabel"), label), remove, field(t("setup.linkAddress"), address));
    return { element, label, address };
  });
  const add: HTMLButtonElement = desk.button(t("setup.addLink"), () => {
    const [free, ...more] = rows.filter((r) => r.element.hidden);
    free!.element.hidden = false;
    free!.label.focus();
    add.hidden = more.length === 0;
  });
  add.hidden = saved.length >= LINKS_MAX;
  return {
    elements: [stack(...rows.map((r) => r.element), add)],
    value: () => rows.filter((r) => r.address.value !== "").map((r) => ({ label: r.label.value.trim(), url: linkAddress(r.address.value)! })),
  };
}
