// Finds what a moderator has edited in a form, so that saving leaves the changes of others alone.

import type { SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";

/** Compares two values of a setting. The server omits zero values. */
export const differ = (a: unknown, b: unknown) => JSON.stringify(a || null) !== JSON.stringify(b || null);

/** Returns the values that differ from the settings that the form has shown. */
export function editedOnly(values: SettingsPatch, shown: SettingsRecord): SettingsPatch {
  const edited = Object.entries(values).filter(([key, value]) => differ(value, shown[key as keyof SettingsPatch]));
  return Object.fromEntries(edited);
}

/** Returns the lines of theirs, without those that mine has removed from base, and with those that it has added. */
export function mergeLines(base: string, mine: string, theirs: string): string {
  const linesOf = (text: string) => new Set(text.split("\n").map((line) => line.trim()).filter(Boolean));
  const [before, after] = [linesOf(base), linesOf(mine)];
  const kept = [...linesOf(theirs)].filter((line) => after.has(line) || !before.has(line));
  const added = [...after].filter((line) => !before.has(line));
  return [...new Set([...kept, ...added])].join("\n");
}
