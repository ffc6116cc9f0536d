// Decides whether a host who opens their link needs the guide, although the board has tiles.

/** What the decision needs of the desk's summary. */
interface Summary {
  readonly settings: { readonly version: number; readonly title?: string | undefined };
  readonly open_reports: number;
}

/** Reports whether nobody has named the board or changed its settings. Open reports are more urgent than setting up. */
export function awaitsSetup({ settings, open_reports }: Summary): boolean {
  return settings.version === 1 && !settings.title && open_reports === 0;
}
