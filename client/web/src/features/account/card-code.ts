// The code on a guest's card, such as K7PQ-M2XD-9HWA. The server checks it (transport/auth/card_code.go).

import { Refused, t } from "../../app.js";
import { narrow } from "../../page/base/typed.ts";
import { field } from "./dialog.ts";
import { post } from "./server.ts";

/** How many letters and digits each kind of code has. */
export const CARD_CODE_LENGTH = 12;
export const ROOM_CODE_LENGTH = 8;
/** A text of this length is taken for a link or a link's end, and not for a mistyped code. */
const LINK_LENGTH_MIN = 24;
/** Nobody may choose this name. */
const RESERVED_NAME = "placed";

/** The page's own words for the refusals of a typed code, by the problem's code. */
const REFUSAL_TEXTS: Readonly<Record<string, string>> = {
  card_code: "account.wrongCard",
  card_staff: "account.staffCard",
  invite: "account.endedCard",
  rate: "account.cardTries",
};

/** Returns a typed code without its spaces and dashes. */
export const lettersOf = (typed: string) => narrow(typed).replace(/[\s\p{Dash}]/gu, "");

/** Whether a text has the length and the letters of a card's code. Some names have them too. */
const mayBeCardCode = (typed: string) => /^[A-HJ-NP-Z2-9]{12}$/i.test(lettersOf(typed));

/** Whether a text is written exactly as cards write their code, so that it is no name. */
const isWrittenAsCardCode = (typed: string) => /^\w{4}-\w{4}-\w{4}$/.test(narrow(typed).trim());

/**
 * Reports whether a text that was typed as a name is a card's code. It signs nobody in. Without the dashes, only the
 * server can tell. It checks the code before the name, so a request with a reserved name fails in one of two ways.
 */
export async function isCardCode(typed: string): Promise<boolean> {
  if (!mayBeCardCode(typed)) return false;
  if (isWrittenAsCardCode(typed)) return true;
  try {
    await sendCard(typed, (invite) => post("invite", { invite, name: RESERVED_NAME }));
  } catch (err) {
    const code = err instanceof Refused ? err.code : "";
    if (code === "card_code") return false;
    if (code !== "user_reserved") throw err;
  }
  return true;
}

/** The field for a card's code. It also takes a pasted link. */
export function cardField(id: string, label: string, value = ""): ReturnType<typeof field> {
  const attributes = { class: "card-code", placeholder: "••••-••••-••••", autocapitalize: "characters" };
  const card = field(id, label, { ...attributes, autocorrect: "off", enterkeyhint: "go", value });
  // A change of the text would confuse a keyboard that is composing a word.
  const isComposing = (e: Event) => (e as InputEvent).inputType === "insertCompositionText";
  card.input.addEventListener("input", (e) => isComposing(e) || addDashes(card.input));
  card.input.addEventListener("compositionend", () => addDashes(card.input));
  return card;
}

/** Writes a code as cards do, while the guest types at its end. It leaves links and corrections alone. */
function addDashes(input: HTMLInputElement): void {
  const letters = lettersOf(input.value);
  const endsInLetter = input.selectionStart === input.value.length && /[a-z\d]$/i.test(input.value);
  const isCode = /^[a-z\d]+$/i.test(letters) && letters.length <= CARD_CODE_LENGTH;
  if (endsInLetter && isCode) input.value = letters.replace(/.{4}(?=.)/g, "$&-");
}

/** Calls signIn with what a guest has typed or pasted. If that is a code, a refusal gets words about cards. */
export async function sendCard(typed: string, signIn: (invite: string) => Promise<void>): Promise<void> {
  const letters = lettersOf(typed);
  if (letters.length >= LINK_LENGTH_MIN) return signIn(typed);
  if (letters.length !== CARD_CODE_LENGTH) throw new Refused(t("account.inviteMissing"), "card_code");
  if (!mayBeCardCode(letters)) throw new Refused(t("account.cardLetters"), "card_code");
  try {
    await signIn(letters);
  } catch (err) {
    if (!(err instanceof Refused)) throw err;
    const key = REFUSAL_TEXTS[err.code];
    throw key === undefined ? err : new Refused(t(key), err.code);
  }
}
