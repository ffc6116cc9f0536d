// Generated from docs/openapi.yaml by `make generate`. Do not edit.

export type FilmTimes = {
    /** @description Unix milliseconds in ascending order. */
    readonly times_ms: readonly number[];
};
export type PastSpan = {
    /** @description Time of the first placement in Unix milliseconds. */
    readonly first_ms: number;
    /** @description Time of the last placement in Unix milliseconds. */
    readonly last_ms: number;
    /** @description The number of the current event. While the board is closed, its atlas is under /archive/. */
    readonly event: number;
    /** @description The number of the last finished event, whose atlas is under /archive/. Omitted if it is hidden, and once the current event has a placement. */
    readonly previous_event?: number;
    readonly closed?: ClosedEvent;
};
export type ClosedEvent = {
    readonly title: string;
    readonly logo_id?: string;
    readonly area: Rect;
    /** @description 0xRRGGBB, in the order of the palette. */
    readonly colours: readonly number[];
};
export type SignedIn = {
    readonly user: UserName;
    readonly display_name?: DisplayName;
    readonly anonymous: boolean;
    /**
     * @description Only for a user who has a role.
     * @enum {string}
     */
    readonly role?: "moderator" | "host";
    readonly token: string;
    /** @description Unix milliseconds. */
    readonly expires_ms: number;
    /** @description Only after the link was replaced. */
    readonly link?: string;
    readonly json?: FormAnswer2017;
};
export type Form2017 = {
    readonly json: FormAnswer2017;
};
export type FormAnswer2017 = {
    readonly errors: readonly (readonly (string | null)[])[];
    readonly data?: {
        readonly [key: string]: unknown;
    };
};
export type Bytes = string;
export type Hex64 = string;
export type UserName = string;
export type BannedUntil = number;
export type BanReason = string;
export type Why = string;
export type Count = number;
export type DisplayName = string;
export type HistoryPage = {
    readonly items: readonly HistoryItem[];
    readonly next?: string;
};
export type PeoplePage = {
    readonly people: readonly Invite[];
    /** @description Missing on the last page. */
    readonly next?: string;
};
export type PersonChange = {
    /** @description A current or former name. An erased name leads to nobody. */
    readonly user: string;
    /** @description The new name, for a rename. */
    readonly name?: string;
    readonly by?: string;
    readonly why?: Why;
};
export type Rect = {
    readonly x: number;
    readonly y: number;
    readonly width: number;
    readonly height: number;
};
export type EventLink = {
    readonly label: string;
    /** @description An https, http or mailto address. */
    readonly url: string;
};
export type PaletteEntry = {
    /** @description At most 32 bytes. */
    readonly name: string;
    readonly rgb: number;
    /** @description The colour stays on the board but cannot be placed. */
    readonly closed?: boolean;
};
export type SettingWidth = number;
export type SettingHeight = number;
export type SettingPalette = readonly PaletteEntry[];
export type SettingCooldownMs = number;
export type SettingSavedTurns = number;
export type SettingRegionSize = number;
export type SettingFrozen = boolean;
export type SettingPaused = boolean;
export type SettingProtected = readonly Rect[];
export type SettingAnnouncement = string;
export type SettingAnnouncementUntilMs = number;
export type SettingTitle = string;
export type SettingRulesID = string;
export type SettingLinksID = string;
export type SettingLogoID = string;
export type SettingBlockedWordsID = string;
export type SettingPrivate = boolean;
export type SettingInvitesOnly = boolean;
export type SettingCaptcha = boolean;
export type SettingRankingsOff = boolean;
export type SettingCurtain = boolean;
export type SettingProjectorNamesOff = boolean;
export type SettingPolling = boolean;
export type SettingGroupsOff = boolean;
export type SettingPinnedGroup = string;
export type SettingOpenArea = Rect;
export type SettingPlan = readonly PlannedChange[];
export type SettingState = "open" | "loading";
export type Settings = {
    readonly version: Count;
    readonly width: SettingWidth;
    readonly height: SettingHeight;
    readonly palette: SettingPalette;
    readonly cooldown_ms: SettingCooldownMs;
    readonly saved_turns?: SettingSavedTurns;
    readonly region_size: SettingRegionSize;
    readonly frozen: SettingFrozen;
    readonly paused?: SettingPaused;
    readonly protected: SettingProtected;
    readonly announcement: SettingAnnouncement;
    readonly announcement_until_ms?: SettingAnnouncementUntilMs;
    readonly title?: SettingTitle;
    readonly rules_id?: SettingRulesID;
    readonly links_id?: SettingLinksID;
    readonly logo_id?: SettingLogoID;
    readonly rankings_off?: SettingRankingsOff;
    readonly curtain?: SettingCurtain;
    readonly projector_names_off?: SettingProjectorNamesOff;
    readonly polling?: SettingPolling;
    /** @description Only people who are signed in see the board. */
    readonly private?: boolean;
    readonly groups_off?: SettingGroupsOff;
    readonly pinned_group?: SettingPinnedGroup;
    readonly open_area?: SettingOpenArea;
    readonly plan?: SettingPlan;
    readonly state: SettingState;
    /** @description The planned opening of a frozen board, in Unix milliseconds. Read-only. */
    readonly opens_ms?: number;
    /** @description The planned closing of an open board, in Unix milliseconds. Read-only. */
    readonly closes_ms?: number;
    /** @description Equals closes_ms, unless that begins a pause or an opening is planned after it. Read-only. */
    readonly ends_ms?: number;
};
export type SettingsRecord = {
    readonly version: Count;
    readonly width: SettingWidth;
    readonly height: SettingHeight;
    readonly palette: SettingPalette;
    readonly cooldown_ms: SettingCooldownMs;
    readonly saved_turns?: SettingSavedTurns;
    readonly region_size: SettingRegionSize;
    /** @description The regions that operators have split, merged or moved. Read-only. Setting region_size empties it. */
    readonly regions?: readonly ListedRegion[];
    readonly frozen: SettingFrozen;
    readonly paused?: SettingPaused;
    readonly protected: SettingProtected;
    readonly announcement: SettingAnnouncement;
    readonly announcement_until_ms?: SettingAnnouncementUntilMs;
    readonly title?: SettingTitle;
    readonly rules_id?: SettingRulesID;
    readonly links_id?: SettingLinksID;
    readonly logo_id?: SettingLogoID;
    readonly rankings_off?: SettingRankingsOff;
    readonly curtain?: SettingCurtain;
    readonly projector_names_off?: SettingProjectorNamesOff;
    readonly polling?: SettingPolling;
    readonly groups_off?: SettingGroupsOff;
    readonly pinned_group?: SettingPinnedGroup;
    readonly open_area?: SettingOpenArea;
    readonly plan?: SettingPlan;
    readonly state: SettingState;
    /** @description The sign-in mode, set by --auth. Not in the public settings. */
    readonly sign_in?: string;
    readonly connections_per_address?: AddressLimit;
    readonly requests_per_second?: AddressLimit;
    readonly sign_ins_per_hour?: AddressLimit;
    readonly players_per_address?: SettingPlayersPerAddress;
    readonly private?: SettingPrivate;
    /** @description A host has made the board private, and so may publish it. Read-only. */
    readonly private_by_host?: boolean;
    /** @description With open sign-in, a name belongs to whoever takes it first. */
    readonly keep_names?: boolean;
    /** @description How long a new identity waits before its first tile. */
    readonly newcomer_wait_ms?: number;
    readonly captcha?: SettingCaptcha;
    readonly invites_only?: SettingInvitesOnly;
    readonly blocked_words_id?: SettingBlockedWordsID;
    readonly by: string;
    readonly why: Why;
    /** @description Unix milliseconds. */
    readonly at_ms: number;
};
export type SettingsPatch = {
    readonly width?: SettingWidth;
    readonly height?: SettingHeight;
    readonly palette?: SettingPalette;
    readonly cooldown_ms?: SettingCooldownMs;
    readonly saved_turns?: SettingSavedTurns;
    readonly region_size?: SettingRegionSize;
    readonly frozen?: SettingFrozen;
    readonly paused?: SettingPaused;
    readonly protected?: SettingProtected;
    readonly announcement?: SettingAnnouncement;
    readonly announcement_until_ms?: SettingAnnouncementUntilMs;
    readonly title?: SettingTitle;
    readonly rules_id?: SettingRulesID;
    readonly links_id?: SettingLinksID;
    readonly logo_id?: SettingLogoID;
    readonly rankings_off?: SettingRankingsOff;
    readonly curtain?: SettingCurtain;
    readonly projector_names_off?: SettingProjectorNamesOff;
    readonly polling?: SettingPolling;
    readonly groups_off?: SettingGroupsOff;
    readonly pinned_group?: SettingPinnedGroup;
    readonly open_area?: SettingOpenArea;
    readonly connections_per_address?: AddressLimit;
    readonly requests_per_second?: AddressLimit;
    readonly sign_ins_per_hour?: AddressLimit;
    readonly players_per_address?: SettingPlayersPerAddress;
    readonly private?: SettingPrivate;
    /** @description With open sign-in, a name belongs to whoever takes it first. */
    readonly keep_names?: boolean;
    /** @description How long a new identity waits before its first tile. */
    readonly newcomer_wait_ms?: number;
    readonly captcha?: SettingCaptcha;
    readonly invites_only?: SettingInvitesOnly;
    readonly blocked_words_id?: SettingBlockedWordsID;
};
export type SettingPlayersPerAddress = number;
export type AddressLimit = number;
export type PlannedChange = {
    readonly id: string;
    /** @description When it is applied, in Unix milliseconds. */
    readonly at_ms: number;
    readonly patch: SettingsPatch;
    readonly by: string;
    readonly why: Why;
    /** @description When it was planned, Unix milliseconds. */
    readonly made_ms: number;
};
export type SettingsChange = {
    /** @description The version that the change is based on. */
    readonly base: number;
    /** @description All settings. If width, height, palette, cooldown_ms, region_size, frozen, protected, announcement or announcement_until_ms is left out, it counts as zero or empty. Any other setting then keeps its value. */
    readonly settings?: {
        readonly [key: string]: unknown;
    };
    readonly patch?: SettingsPatch;
    /** @description Changes to schedule. Each gets the new settings version as its ID, followed by .1, .2 and so on if there are several, or if that ID is taken. */
    readonly plan_add?: readonly {
        /** @description Unix milliseconds. */
        readonly at_ms: number;
        readonly patch: SettingsPatch;
    }[];
    /** @description IDs of planned changes. */
    readonly plan_remove?: readonly string[];
    readonly by?: string;
    readonly why?: Why;
};
export type SignInOptions = {
    /**
     * @description The sign-in mode.
     * @enum {string}
     */
    readonly auth: "open" | "invite" | "accounts" | "jwt" | "proxy";
    readonly accounts?: readonly {
        readonly id: string;
        readonly title: string;
    }[];
    /** @description New players need the room code. */
    readonly room?: boolean;
    /** @description Opaque. It changes with the room code. */
    readonly room_id?: string;
    readonly captcha?: CaptchaWidget;
    readonly invites_only?: SettingInvitesOnly;
    /** @description A chosen name belongs to whoever takes it first. */
    readonly keep_names?: boolean;
    /** @description Where people sign in with jwt and proxy. */
    readonly sign_in_url?: string;
    /** @description Where guests reach the page at the moment, the most likely address first. A projector shows it. Only for a request to localhost, and without a public URL only for one from the node's own machine. */
    readonly addresses?: readonly string[];
};
export type ListText = {
    readonly text: string;
};
export type PastedColumn = "" | "name" | "first_name" | "last_name" | "word";
export type PastedTable = {
    readonly rows: readonly (readonly string[])[];
    readonly columns: readonly PastedColumn[];
};
export type PastedGuests = {
    readonly text: string;
    /** @description The columns of a table. Without it, the headings in the first line decide. If they do not, no column is chosen. */
    readonly columns?: readonly PastedColumn[];
};
export type GuestsPreview = {
    readonly guests: readonly ListedGuest[];
    readonly left_out: readonly LeftOutLine[];
    readonly table?: PastedTable;
};
export type LeftOutLine = {
    readonly line: number;
    readonly text: string;
    /** @enum {string} */
    readonly reason: "heading" | "title" | "repeated" | "empty" | "address" | "row" | "invalid";
    /** @description A free name for an invite, if the line may be a guest after all. */
    readonly name?: string;
};
export type ListedGuest = {
    /** @description The name in the list. */
    readonly listed: string;
    /** @description The name for the invite. It has a number if somebody else has the listed name. */
    readonly name: string;
    /** @description The guest has had an invite under this name. A rename, a role, a revocation, an expiry or an erasure does not change that. */
    readonly invited: boolean;
    /** @description A free name for an invited guest who was erased, and has no new invite yet. */
    readonly new_name?: string;
};
export type BlockedNames = {
    readonly names: readonly BlockedName[];
    /** @description Further names have a blocked word. */
    readonly more: boolean;
};
export type BlockedWords = {
    /** @description The `blocked_words_id` of these words. Before you save an edited list, check that the settings still have this ID, and send their version as `base`. */
    readonly id?: string;
    readonly text: string;
};
export type PastedWords = {
    readonly text: string;
    /** @description The columns of a table. Without it, numbers and ratings are left out. */
    readonly columns?: readonly PastedColumn[];
    /** @description A name to try. */
    readonly name?: string;
};
export type WordsPreview = {
    readonly words: readonly PreviewedWord[];
    readonly left_out: readonly LeftOutWord[];
    readonly table?: PastedTable;
    /** @description The word that blocks the name, if there is one. */
    readonly blocked_by?: string;
};
export type PreviewedWord = {
    /** @description The word as it would be saved. */
    readonly word: string;
    /** @description Some of the board's own names that have the word. */
    readonly existing?: readonly string[];
    /** @description Its asterisks stand for letters, so it blocks only itself. */
    readonly masked?: boolean;
    /** @description Up to three ordinary names, or names on the board, that the word blocks only because of its `*`. For a word without one, those that a `*` at both ends would block. */
    readonly longer?: readonly string[];
};
export type LeftOutWord = {
    readonly line: number;
    readonly text: string;
    /** @enum {string} */
    readonly reason: "heading" | "long" | "not_a_word" | "syntax";
};
export type BlockedName = {
    /** @enum {string} */
    readonly kind: "player" | "group" | "template";
    readonly name: string;
    /** @description The blocked word that the name has. */
    readonly word: string;
    /** @description The ID of the group, or of the template's group. */
    readonly group?: string;
    readonly group_name?: string;
    /** @description The ID of the template. */
    readonly template?: string;
};
export type CaptchaWidget = {
    readonly site_key: string;
    readonly script_url: string;
};
export type Watchers = number;
export type Config = {
    readonly epoch: Hex64;
    /** @description The version of placed. */
    readonly version: string;
    readonly protocol: number;
    /** @constant */
    readonly subprotocol: "placed.v1";
    /**
     * @description The sign-in mode.
     * @enum {string}
     */
    readonly auth: "open" | "invite" | "accounts" | "jwt" | "proxy";
    readonly accounts?: readonly {
        readonly id: string;
        readonly title: string;
    }[];
    /** @description New players need the room code. */
    readonly room?: boolean;
    /** @description Opaque. It changes with the room code. */
    readonly room_id?: string;
    readonly captcha?: CaptchaWidget;
    readonly invites_only?: SettingInvitesOnly;
    /** @description A chosen name belongs to whoever takes it first. */
    readonly keep_names?: boolean;
    /** @description Where people sign in with jwt and proxy. */
    readonly sign_in_url?: string;
    /** @description The board is small enough to be sent whole. */
    readonly whole: boolean;
    /** @constant */
    readonly chunk_size: 50;
    readonly online: Count;
    readonly watchers?: Watchers;
    /** @description Pages should poll: the setting polling is on, or the node has over 90 % of its sessions. */
    readonly poll?: boolean;
    /** @description A report waits for the moderators, so projectors take no close-ups. */
    readonly report_open?: boolean;
    /** @description Unix milliseconds. */
    readonly server_time_ms: number;
    readonly message_bytes_max: number;
    readonly messages_per_second: number;
    readonly ping_after_ms: number;
    readonly dead_after_ms: number;
    readonly settings: Settings;
};
export type TileDetails = {
    readonly x: number;
    readonly y: number;
    readonly colour: number;
    /** @description false: nobody has placed this tile, and the fields below are absent. */
    readonly placed: boolean;
    readonly user?: UserName;
    readonly display_name?: DisplayName;
    /** @description Unix milliseconds. */
    readonly at_ms?: number;
    /**
     * @description restore is reserved, and never sent.
     * @enum {string}
     */
    readonly kind?: "user" | "clear" | "rollback" | "restore" | "import" | "stamp";
    /** @description The placement's sequence number in its chunk. */
    readonly sequence?: number;
    /** @description If the kind is rollback, the player's placement that the tile shows again. */
    readonly painter?: HistoryItem;
    /** @description The listed group that the painter follows, if its picture has this tile in this colour. */
    readonly group?: GroupLabel;
};
export type RankingsLoading = boolean;
export type RankingsTime = number;
export type Rankings = {
    readonly loading: RankingsLoading;
    readonly at_ms: RankingsTime;
    readonly event?: PeriodRankings;
    /** @description The last hour. On a closed or paused board, the hour up to the last placement. */
    readonly hour?: PeriodRankings;
};
export type PeriodRankings = {
    /** @description How many players have placed a tile. */
    readonly players: number;
    readonly placements: number;
    /** @description By the placements that the board still shows. */
    readonly standing: TopLists;
    /** @description By all placements. */
    readonly placed: TopLists;
};
export type TopLists = {
    readonly players: readonly RankedPlayer[];
    readonly groups: readonly RankedGroup[];
    /** @description How many players share the last rank of a full list, but are left out. Missing if there are none. */
    readonly more_tied_players?: number;
    /** @description The same for groups. */
    readonly more_tied_groups?: number;
};
export type RankedPlayer = {
    readonly user: string;
    readonly display_name?: DisplayName;
    readonly tiles: number;
    readonly rank: Rank;
    readonly placed?: RankedPlacements;
};
export type RankedGroup = {
    readonly id: string;
    readonly name: string;
    /** @description The sum over its current followers. */
    readonly tiles: number;
    /** @description The group is in the directory. Absent means false. */
    readonly listed?: boolean;
    readonly rank: Rank;
    readonly placed?: RankedPlacements;
};
export type RankedPlacements = number;
export type Rank = number;
export type Score = {
    readonly tiles: number;
    readonly rank: Rank;
};
export type Scores = {
    readonly standing: Score;
    readonly placed: Score;
};
export type OwnRanks = {
    readonly loading: RankingsLoading;
    readonly at_ms: RankingsTime;
    readonly event: Scores;
    readonly hour: Scores;
    /** @description Missing unless I follow a group. */
    readonly group?: {
        readonly id: string;
        readonly name: string;
        readonly event: Scores;
        readonly hour: Scores;
    };
    /** @description With tiles=1: x and y of my standing tiles, or an even sample if I have more than 5000. Missing if I have none. */
    readonly tiles?: readonly (readonly number[])[];
};
export type HistoryItem = {
    readonly x: number;
    readonly y: number;
    readonly colour: number;
    /** @description Always "moderator" for every kind but user and import. */
    readonly user: string;
    readonly display_name?: DisplayName;
    /** @description Unix milliseconds. */
    readonly at_ms: number;
    /**
     * @description restore is reserved, and never sent.
     * @enum {string}
     */
    readonly kind: "user" | "clear" | "rollback" | "restore" | "import" | "stamp";
    /** @description The placement's sequence number in its chunk. */
    readonly sequence: number;
    /** @description Only the staff sees this placement. It was rolled back, or a rollback wrote it. */
    readonly hidden?: boolean;
};
export type Me = {
    /** @description Empty: not signed in, and the rest is missing or 0. */
    readonly user: string;
    /** @description Opaque. It outlasts a rename, and differs between users. */
    readonly identity?: string;
    readonly display_name?: DisplayName;
    readonly anonymous: boolean;
    /** @enum {string} */
    readonly role?: "moderator" | "host";
    /** @description The number of the user's next placement. */
    readonly turn?: number;
    /** @description Until the next placement may be accepted. */
    readonly wait_ms: number;
    readonly turns?: Turns;
    readonly banned_until_ms?: BannedUntil;
    readonly reason?: BanReason;
};
export type Placement = {
    readonly x: number;
    readonly y: number;
    readonly colour: number;
    /** @description The number of this placement among the user's, from 1. With it, a late retry cannot place the tile again. If 0 or absent, the user's next turn. */
    readonly turn?: number;
};
export type Placed = {
    /**
     * @description accepted: on the board. charged: durable, and on the board in a moment.
     * @enum {string}
     */
    readonly verdict: "accepted" | "charged";
    readonly x: number;
    readonly y: number;
    readonly colour: number;
    readonly turn: number;
    readonly nonce: Hex64;
    /** @description The chunk's column. Only if accepted. */
    readonly col?: number;
    readonly row?: number;
    /** @description The sequence number in the chunk. Only if accepted. */
    readonly sequence?: number;
    readonly wait_ms: number;
    /** @description The `turn` to send with the user's next new placement. */
    readonly next_turn?: number;
    readonly turns?: Turns;
};
export type Turns = {
    /** @description How many tiles the user may place now, unless banned. */
    readonly count: number;
    /** @description Until the user gets another turn. 0 if they hold all that they can save, or have never placed. */
    readonly next_ms: number;
};
export type Readiness = {
    readonly ready: boolean;
    readonly reasons: readonly string[];
};
export type Invite = {
    readonly id: Hex64;
    readonly name?: UserName;
    readonly display_name?: DisplayName;
    /** @description Unix milliseconds. */
    readonly at_ms: number;
    readonly by: string;
    readonly why?: Why;
    readonly expires_ms?: number;
    /** @description The first use. */
    readonly used_ms?: number;
    readonly revoked_ms?: number;
    /** @enum {string} */
    readonly role?: "moderator" | "host";
    /** @description How long after at_ms the person may place a first tile. */
    readonly wait_ms?: number;
    /** @description The sign-in mode in which the name was claimed; the entry is valid only there. Missing for an invite. */
    readonly sign_in?: string;
    /** @enum {string} */
    readonly state: "open" | "used" | "expired" | "revoked";
    /** @description Secret. Anybody who has it can sign in as this person. */
    readonly link?: string;
    /** @description The code of the card, such as K7PQ-M2XD-9HWA. It is as secret as the link, and comes only with it. Only invites without a role have one. */
    readonly code?: string;
};
export type Ban = {
    readonly user: UserName;
    /** @description Unix milliseconds; 0: lifted; 9007199254740991: permanent. */
    readonly until_ms: number;
    readonly by: string;
    /** @description The moderators' own note. The banned user never reads it. */
    readonly why: string;
    readonly reason?: BanReason;
    readonly at_ms: number;
};
export type Job = {
    readonly id: string;
    readonly kind: string;
    readonly by: string;
    readonly why: string;
    readonly rect: Rect;
    /** @description For a rollback, the first of users. Absent if it applies to everybody. */
    readonly user?: string;
    /** @description For a rollback, the users whose placements are reverted. */
    readonly users?: readonly string[];
    /** @description A rollback reverts placements from this time up to until_ms. */
    readonly since_ms?: number;
    /** @description Absent if the period ends at at_ms. */
    readonly until_ms?: number;
    /** @description The ID of the removal that started the job, or that of a larger undo. */
    readonly removal?: string;
    /** @description For an undo, the ID of the reverted job. */
    readonly undoes?: string;
    /** @description For a stamp, the ID under which its colours are stored. */
    readonly stamp?: string;
    /** @description A stamp has left out tiles outside the open area. The job runs again when they open, unless it is undone or its event has ended. */
    readonly waits?: boolean;
    readonly at_ms: number;
    /** @description The number of the event that this clear ends. Nothing can undo it. */
    readonly ends_event?: number;
    /** @description Tiles added to the outbox so far. */
    readonly charged: number;
    /** @description Tiles on the board so far. */
    readonly placed: number;
    readonly done: boolean;
};
export type FinishedEvent = {
    /** @description The first event is 1. */
    readonly number: number;
    readonly title: string;
    /** @description When the event before it ended; 0 for the first. */
    readonly start_ms: number;
    readonly end_ms: number;
    /** @description Of its atlas, relative to the board's. */
    readonly path: string;
    /** @description The left edge of its picture. Absent unless the event had an open area. */
    readonly x?: number;
    readonly y?: number;
    /** @description Of all that the board showed between the event's first tile and its closing. */
    readonly width: number;
    readonly height: number;
    /** @description Only the staff can see the event. */
    readonly hidden?: boolean;
};
export type EventCorrection = {
    readonly title?: string;
    readonly hidden?: boolean;
    readonly by?: string;
    readonly why?: Why;
};
export type EventEffect = {
    readonly number: number;
    /** @description Those that would leave the event's atlas, or return to it. 0 if only a stamp or a clear would. */
    readonly placements: number;
    /** @description The event stays as it is, although the requested period reaches into it. */
    readonly left_out?: boolean;
};
export type Painters = {
    readonly placements: number;
    readonly people: readonly Painter[];
    /** @description More people follow this page. */
    readonly more: boolean;
    /** @description People who match the query. */
    readonly total?: number;
    /** @description People who painted, whatever their name or network. */
    readonly painters?: number;
    /** @description People whose names and networks the node has read for q, network and groups. A very long list is examined only in part. */
    readonly examined?: number;
    /** @description The largest groups, largest first. Only on the first page of a list without q, network and joining times. */
    readonly groups?: readonly PainterGroup[];
    /** @description The node has applied colour, joined_since or joined_until. */
    readonly narrowed?: boolean;
};
export type Parties = {
    /** @description At most 24. */
    readonly parties: readonly Party[];
    /** @description How many further parties have painted at the spot. */
    readonly left_out: number;
};
export type Party = {
    /** @description How many people they are. */
    readonly names: number;
    /** @description The IDs of the first 5000. Routes accept them instead of names. */
    readonly users: readonly string[];
    /** @description The IDs of the moderators and hosts among these. */
    readonly staff?: readonly string[];
    /** @description The names of the first 5. */
    readonly sample: readonly string[];
    readonly rect: Rect;
    /** @description Their picture, with tiles that others have covered. Each tile is two numbers: its index within rect, row by row, and its colour. */
    readonly tiles: readonly number[];
    /** @description The time of their first placement in this picture. */
    readonly since_ms: number;
    /** @description For each of users, the time of their last placement in this picture. */
    readonly last_ms: readonly number[];
    /** @description For a party of 2 to 6 people, each one's part of the picture. */
    readonly people?: readonly PersonPicture[];
    /** @description The indexes of the listed parties that they have painted over. */
    readonly covered?: readonly number[];
    /** @description One of them has sent the report. */
    readonly reported: boolean;
    /** @description The ID of their network, if all have joined from the same one. */
    readonly network?: string;
};
export type PicturesRequest = {
    /** @description Exact names or IDs. */
    readonly users: readonly string[];
    readonly rect?: Rect;
    /** @description Show their placements from this time. */
    readonly since_ms: number;
    /** @description Leave out the placements after this time. */
    readonly until_ms?: number;
};
export type PersonPicture = {
    /** @description The person's entry in the users of the request or of the party. */
    readonly id: string;
    /** @description The name. */
    readonly user: string;
    readonly rect?: Rect;
    /** @description As in a Party. The users of one request have equal shares of 500,000 placements, and further ones are left out. */
    readonly tiles: readonly number[];
    /** @description The time of their first placement in this picture. */
    readonly since_ms?: number;
    /**
     * @description Set if few of the others have painted like this person. It says nothing about guilt.
     * @enum {string}
     */
    readonly differs?: "colour" | "place" | "time";
};
export type Raid = {
    /** @description Who made the placement. */
    readonly user: string;
    readonly colour: number;
    /** @description The painter's party first. They may overlap. For a report or a placement, there is at least one. */
    readonly crowds: readonly Crowd[];
    /** @description The node could not check the networks of all painters in time. */
    readonly incomplete: boolean;
};
export type Crowd = {
    /**
     * @description What the people share: the colour at that spot, the spot in any colour, or the network. The kind painter has only the one who made the placement.
     * @enum {string}
     */
    readonly kind: "painter" | "colour" | "spot" | "network";
    readonly rect: Rect;
    /** @description Roll them back from this time. */
    readonly since_ms: number;
    /** @description At most 5000. */
    readonly people: readonly Painter[];
    /** @description The crowd has more people than are listed. */
    readonly more: boolean;
    /** @description For a network, how many of its people are left out, because they have reported the tile or repaired the picture. */
    readonly spared?: number;
    /** @description For a network, how many people have painted on the board since then, until at most three hours after the placement. Otherwise 0. */
    readonly painters: number;
    readonly group?: PainterGroup;
};
export type Activity = {
    /** @description Players' placements in each of the last 30 minutes, oldest first. */
    readonly tiles_per_minute: readonly number[];
    /** @description People who have joined and painted in the last 10 minutes. */
    readonly new_names: number;
    /** @description The board is too busy to check everybody, so new_names is a lower bound. */
    readonly incomplete: boolean;
    /** @description At most three, the newest first. */
    readonly bursts: readonly Burst[];
};
export type Burst = {
    readonly rect: Rect;
    readonly since_ms: number;
    readonly names: number;
    readonly new_names: number;
    /** @description A typical placement, as the route /raid takes it. */
    readonly placement: string;
};
export type Timing = {
    /** @description The steadiest first. */
    readonly players: readonly PlayerTiming[];
    readonly ordinary?: TimingFacts;
    /** @description The board has too many players to consider them all. */
    readonly incomplete: boolean;
};
export type PlayerTiming = {
    readonly user: string;
    readonly facts: TimingFacts;
};
export type TimingFacts = {
    readonly placements: number;
    /** @description The placements for whose turn the player had to wait. */
    readonly waits: number;
    /** @description The median time from the end of a wait to the placement. */
    readonly delay_ms: number;
    /** @description The most waits in a row that a placement followed within 2 seconds. */
    readonly streak: number;
    /** @description The longest time in which no turn stayed unused for 10 minutes. */
    readonly stretch_ms: number;
    /** @description A streak or a stretch is hard to reach by hand. That is no proof. */
    readonly unusual: boolean;
};
export type PainterGroup = {
    /** @description An opaque ID. */
    readonly network: string;
    readonly names: number;
    /** @description How many of them are moderators or hosts. */
    readonly staff: number;
    readonly tiles: number;
    readonly placements: number;
    /** @description When the first of them joined. */
    readonly first_arrived_ms: number;
    readonly last_arrived_ms: number;
    /** @description 0 if newcomers may join from this network. */
    readonly closed_until_ms: number;
    /** @description Set if the network is really a proxy, so the painters may be strangers. It is the name of a CDN, such as cloudflare, or else unknown, which a troll can fake. */
    readonly proxy?: string;
};
export type Painter = {
    readonly user: string;
    /** @description Placements that are still visible. */
    readonly tiles: number;
    readonly placements: number;
    readonly first_ms: number;
    readonly last_ms: number;
    /** @description 0 if not banned. Only the first 50 people of a page are looked up. */
    readonly banned_until_ms: number;
    /** @description The user's ID, or the same as user if the ID is an erased name. Routes accept it in the place of a name. */
    readonly id?: string;
    /** @description The ID of the network from which the user joined. Absent if it is not known. */
    readonly network?: string;
    /** @description When the user joined from that network. */
    readonly arrived_ms?: number;
    /** @enum {string} */
    readonly role?: "moderator" | "host";
};
export type RemovalRequest = {
    /** @description Exact names or IDs. */
    readonly users: readonly string[];
    readonly rect?: Rect;
    /** @description Roll back their placements from this time. */
    readonly since_ms: number;
    /** @description Keep the placements after this time. */
    readonly until_ms?: number;
    /** @description Also ban them until this time; 9007199254740991: for good. A longer ban stays. */
    readonly ban_until_ms?: number;
    readonly reason?: BanReason;
    /** @description The ID of a network that takes no newcomers for a day. */
    readonly close_network?: string;
    /** @description Report what would happen, and change nothing. */
    readonly dry_run: boolean;
    readonly by?: string;
    readonly why?: Why;
};
export type Removal = {
    /** @description Empty in a preview. */
    readonly id: string;
    readonly by: string;
    readonly why: string;
    readonly at_ms: number;
    /** @description How many users it removes. */
    readonly names: number;
    /** @description The first few of their names. */
    readonly sample: readonly string[];
    readonly rect: Rect;
    readonly since_ms: number;
    readonly until_ms?: number;
    readonly ban_until_ms?: number;
    readonly reason?: BanReason;
    /** @description The network that it has closed. */
    readonly network?: string;
    readonly closed_until_ms?: number;
    /** @description Tiles that it, or its undo, has changed so far. */
    readonly placed: number;
    /** @enum {string} */
    readonly state: "running" | "done" | "undoing" | "undone";
    readonly undone_by?: string;
};
export type RemovalSize = {
    /** @description It hits more than a third of the active painters, or of the art. */
    readonly large: boolean;
    /** @description The active painters whom it would ban or roll back. */
    readonly painters: number;
    /** @description Everybody who has painted in the last 10 minutes. */
    readonly active_painters: number;
    /** @description Tiles that would change. */
    readonly tiles: number;
    /** @description Tiles of the board that are not blank now. It is at least tiles. */
    readonly art_tiles: number;
};
export type RemovalPlan = {
    readonly removal: Removal;
    /** @description Moderators and hosts among the users. A removal leaves them alone. */
    readonly left_out: readonly string[];
    /** @description Tiles that would change. */
    readonly tiles: number;
    /** @description Placements that would leave the public past. For an undo, those that would return. */
    readonly hidden: number;
    readonly groups?: GroupChanges;
    readonly size?: RemovalSize;
    /** @description Set if a network is really a proxy, and the removal would close it or has three of its users. The values are those of PainterGroup. */
    readonly proxy?: string;
    /** @description In a preview, the finished events that would change or are left out. */
    readonly events?: readonly EventEffect[];
    /** @description The area that png shows. */
    readonly picture: Rect;
    /** @description The result, base64. */
    readonly png?: string;
    /** @description The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel. */
    readonly shrink?: number;
};
export type ModeratorUndo = {
    readonly user: string;
    readonly since_ms: number;
    /** @description Rollbacks, clears, stamps and undos. */
    readonly jobs: number;
    readonly removals: number;
    /** @description Bans that are lifted, or replaced by the ban before them. */
    readonly bans: number;
    /** @description Lifted or shortened bans that return. */
    readonly unbans: number;
    /** @description Closed reports that open again. */
    readonly reports: number;
    /** @description Decisions about groups. */
    readonly groups?: number;
    /** @description In a preview, the tiles that would change. */
    readonly tiles: number;
    /** @description In a preview, the finished events that would change or are left out. */
    readonly events?: readonly EventEffect[];
    /** @description The area that png shows. */
    readonly picture: Rect;
    /** @description In a preview, the result, base64. */
    readonly png?: string;
    /** @description The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel. */
    readonly shrink?: number;
};
export type Report = {
    readonly id: string;
    readonly x: number;
    readonly y: number;
    /** @description The painter. */
    readonly user: string;
    /** @description How many players reported it. */
    readonly count: number;
    /** @enum {string} */
    readonly reason: "picture" | "text" | "bot" | "other";
    readonly text: string;
    /** @description The first of the reporters. */
    readonly reporter: string;
    /** @description The first players who reported it. Entries in the log of an old board may have none. */
    readonly reporters?: readonly string[];
    /** @description A line "reason: text" for each of the first 30 merged reports that said something new. */
    readonly later?: string;
    readonly at_ms: number;
    /** @enum {string} */
    readonly state: "open" | "settled" | "dismissed";
    /** @description Who closed it. */
    readonly by?: string;
    readonly handled_ms?: number;
    /** @description The ID of the rollback that has settled it by hiding its placement. */
    readonly job?: string;
    /** @description The ID of the reported group. Then x and y are 0, and user is the author of what was reported, or empty if that is unknown. */
    readonly group?: string;
    /** @description Its name at that time. */
    readonly group_name?: string;
    /** @description Who chose that name. After their erasure, the name is "group" and the ID. */
    readonly group_named_by?: string;
    /** @description The ID of the reported template. */
    readonly template?: string;
    /** @description Its title at that time. */
    readonly template_title?: string;
};
export type GroupID = string;
export type Group = {
    readonly id: GroupID;
    readonly name: string;
    /** @description It increases with every edit, and when moderation hides or shows something. */
    readonly version: number;
    /** @description Their names, the founder first. The first is empty while the group has no founder. */
    readonly editors: readonly string[];
    /** @description Oldest first. Where they overlap, the later one wins. */
    readonly templates: readonly Template[];
    /** @description The group is in the directory. Absent means false. */
    readonly listed?: boolean;
};
export type GroupLabel = {
    readonly id: GroupID;
    readonly name: string;
};
export type Directory = {
    readonly groups: readonly ListedGroup[];
    /** @description How many pages the search has. */
    readonly pages: number;
};
export type ListedGroup = {
    readonly id: GroupID;
    readonly name: string;
    readonly followers: number;
    /** @description The newest one, if the group has any. */
    readonly template?: Template;
    /** @description The share of that template's tiles that are right, rounded down. */
    readonly percent: number;
};
export type GroupDetails = {
    readonly id: GroupID;
    readonly name: string;
    readonly version: number;
    /** @description As in Group. */
    readonly editors: readonly string[];
    readonly templates: readonly Template[];
    readonly listed?: boolean;
    readonly named_by: string;
    /** @description One for each template, in the same order. */
    readonly authors: readonly TemplateAuthors[];
};
export type TemplateAuthors = {
    /** @description Who has uploaded the picture. */
    readonly picture: string;
    /** @description Who has written the title. */
    readonly title: string;
};
export type GroupChanges = {
    /** @description Groups that would disappear or come back. */
    readonly groups: number;
    /** @description Other groups whose name would change. */
    readonly names: number;
    /** @description Templates of other groups that would disappear, come back or change. */
    readonly templates: number;
};
export type GroupRestore = {
    readonly by?: string;
    readonly why?: Why;
};
export type GroupHandOver = {
    /** @description The new founder's name. */
    readonly user: string;
    readonly by?: string;
    readonly why?: Why;
};
export type GroupRename = {
    readonly name: string;
    readonly by?: string;
    readonly why?: Why;
};
export type Template = {
    readonly id: string;
    /** @description It differs after each change, and goes back when moderation reverts one. */
    readonly version: number;
    readonly title: string;
    readonly x: number;
    readonly y: number;
    readonly width: number;
    readonly height: number;
    /** @description The ID of its picture. It changes with the content. */
    readonly picture: string;
};
export type TemplateEdit = {
    /** @description The template's, as the editor has read it; 0 for a new template. */
    readonly version: number;
    readonly title: string;
    readonly x: number;
    readonly y: number;
    /** @description If absent, the picture stays. */
    readonly picture?: Picture;
};
export type Picture = {
    /** @description Width times height is at most 65,536. */
    readonly width: number;
    readonly height: number;
    /** @description Base64 of one byte for each tile, row by row: an index of the palette, or 255 for transparent. */
    readonly tiles: string;
    /** @description The rgb of each entry of the board's palette, as the editor saw it. */
    readonly palette: readonly number[];
};
export type GroupActivity = {
    readonly followers: number;
    /** @description Players who have asked for a reservation within the last cooldown plus two minutes. */
    readonly helping: number;
};
export type Reservation = {
    /** @description Of the candidate that is now reserved; -1 if others have reserved all of them. */
    readonly index: number;
    readonly helping: number;
};
export type MyGroups = {
    /** @description The ID of a group; empty for none. */
    readonly following: string;
    readonly editing: readonly GroupSummary[];
    /** @description The names of the groups that the caller's erasure would dissolve, because they have no other editor. */
    readonly erasure_dissolves?: readonly string[];
    /** @description The names of the other groups that it would rename, because the caller has chosen that name. */
    readonly erasure_renames?: readonly string[];
    /** @description How many more tiles the caller must place to found a group. It is 0 while the board waits for its opening. */
    readonly tiles_needed: number;
};
export type GroupSummary = {
    readonly id: GroupID;
    readonly name: string;
    /** @description Their names, the founder first. The first is empty while the group has no founder. */
    readonly editors: readonly string[];
    /** @description Only for the staff: who chose the name. */
    readonly named_by?: string;
    readonly templates: number;
    readonly followers: number;
    readonly founded_ms: number;
};
export type DeskOverview = {
    /** @enum {string} */
    readonly role: "moderator" | "host";
    /** @description The address to give to guests. */
    readonly url: string;
    /** @description For hosts, the page's address in each network of the machine, the most likely one first. Absent if the page has a name. */
    readonly addresses?: readonly {
        readonly url: string;
        readonly adapter: string;
    }[];
    readonly people: number;
    /** @description The setting, or else the default that applies. */
    readonly players_per_address?: number;
    /** @description Players have recently had to wait for the tiles of their address. */
    readonly tiles_wait?: boolean;
    readonly open_reports: number;
    readonly jobs_running: number;
    readonly settings: SettingsRecord;
    readonly access: Access;
    /** @description Empty if the board is open or the plan froze it. */
    readonly frozen_by: string;
    readonly frozen_why: string;
    readonly ready: boolean;
    readonly reasons: readonly string[];
    readonly warnings: readonly string[];
    readonly backup?: BackupStatus;
};
export type LogEntry = {
    readonly at_ms: number;
    readonly by: string;
    /** @enum {string} */
    readonly what: "rollback" | "clear" | "stamp" | "undo" | "ban" | "unban" | "settings" | "role" | "invite" | "revoke" | "rename" | "erase" | "new_link" | "room" | "settled" | "dismissed" | "reopened" | "removal" | "undo_removal" | "undo_moderator" | "rename_event" | "hide_event" | "show_event" | "remove_group" | "restore_group" | "rename_group" | "delete_template" | "hand_over_group";
    /** @description Names of users; for room, on or off; for a group, its name. */
    readonly target: string;
    readonly group?: GroupID;
    /** @description That of the deleted template. */
    readonly template_title?: string;
    readonly why: string;
    readonly job?: Job;
    /** @description The ID of the job, unless it is undone. */
    readonly undo?: string;
    readonly ban?: Ban;
    /** @description The ban, or the removal of the group, still applies. */
    readonly in_force?: boolean;
    /** @description The new values of the settings that changed. */
    readonly changes?: {
        readonly [key: string]: unknown;
    };
    /** @description The plan made the change. */
    readonly planned?: boolean;
    /** @enum {string} */
    readonly role?: "moderator" | "host";
    /** @description Number of invites, or the number of the finished event. */
    readonly count?: number;
    /** @description For an undo, the rollback, clear or stamp that it concerns. */
    readonly undoes?: Job;
    readonly removal?: Removal;
    readonly reversed?: ModeratorUndo;
    readonly report?: Report;
};
export type RollbackPlan = {
    readonly job: Job;
    /** @description Tiles that would change. */
    readonly tiles: number;
    /** @description Placements that would be reverted on the tiles that change. */
    readonly placements: number;
    /** @description Placements that would leave the public past, even if no tile changes. For an undo, those that would return. */
    readonly hidden?: number;
    readonly size?: RemovalSize;
    /** @description For a stamp, the tiles that get the nearest colour instead of their own. */
    readonly off_palette?: number;
    /** @description The job undoes a stamp in a protected area. An undo changes no settings. */
    readonly stays_protected?: boolean;
    /** @description In a preview, the finished events that would change or are left out. */
    readonly events?: readonly EventEffect[];
    /** @description The area that png shows. */
    readonly picture: Rect;
    /** @description The result, base64. */
    readonly png?: string;
    /** @description The side of a pixel of png in tiles, if it is scaled down. A changed tile then colours its whole pixel. */
    readonly shrink?: number;
};
export type ClusterReport = {
    /** @description Address of the node that answers. */
    readonly node: string;
    readonly members: readonly NodeReport[];
    readonly upgrade?: UpgradeReport;
    /** @description Address of the node that runs the jobs. */
    readonly jobs_node?: string;
    readonly faults?: readonly Fault[];
    /** @description Addresses of the nodes that were stopped within the last hour, and not replaced. */
    readonly stopped?: readonly string[];
    /** @description What most nodes wait for, such as `processors` or `store`. No machine is at fault then. */
    readonly overloaded?: readonly string[];
    /** @description No node can use the store, so nobody can place or change anything. A slow store is not down. */
    readonly store_down?: boolean;
};
export type Fault = {
    /** @description Address of a node or a Cassandra host. That of a refused node has no port. */
    readonly machine: string;
    /** @description One of gone, unstable, slow, cut, store, clock, refused, balancer, disk and cassandra. Later releases may add some. */
    readonly kind: string;
    /** @description Completes a sentence whose subject is the machine. */
    readonly detail: string;
};
export type UpgradeReport = {
    /** @description The board's format number. A release that does not know it cannot open the board. */
    readonly level: number;
    /** @description Why a newer format still waits, and what to do. Absent once the board has the newest format. */
    readonly reason?: string;
};
export type NodeReport = {
    /** @description Where other nodes reach it. */
    readonly address: string;
    readonly incarnation: string;
    /** @description The version of its program. */
    readonly version?: string;
    /** @description It may own shards and regions. */
    readonly serving: boolean;
    /** @description It only holds sessions, and never owns shards or regions. Absent if false. */
    readonly edge?: boolean;
    /** @description The node has sent its status recently. Otherwise the fields that it reports are zero. */
    readonly heard: boolean;
    readonly ready: boolean;
    /** @description The clock offset from the responding node that no delay explains. */
    readonly skew_ms: number;
    readonly sessions: Count;
    readonly online: Count;
    readonly shards: Count;
    readonly regions: Count;
    readonly blocks: Count;
    readonly users: Count;
    readonly settings_version: Count;
};
export type MapAction = {
    /** @enum {string} */
    readonly action: "resize" | "split" | "merge" | "move" | "balance" | "drain";
    readonly area?: Rect;
    readonly plan?: BalancePlan;
    /** @description For resize: the side of a region in tiles, a multiple of 100. */
    readonly size?: number;
    /** @description For move and drain: the address of a member. */
    readonly node?: string;
};
export type MapState = {
    readonly cluster: ClusterReport;
    readonly regions: MapRegions;
    readonly balance: BalancePlan;
    /** @description The last three minutes, oldest first. Seconds without a jobs node are missing. */
    readonly traffic?: readonly TrafficSample[];
};
export type MapRegions = {
    /** @description Of the board. */
    readonly width: number;
    /** @description Of the board. */
    readonly height: number;
    /** @description The setting region_size. */
    readonly size: number;
    /** @description Each has x, y, width and height. */
    readonly rect: readonly (readonly number[])[];
    /** @description The moved_to of regions, by their indexes. */
    readonly moved?: {
        readonly [key: string]: string;
    };
    /** @description Of the owners. An empty one stands for nobody. */
    readonly addresses: readonly string[];
    /** @description Indexes into addresses. */
    readonly owner: readonly number[];
    readonly per_second: readonly number[];
    readonly wait_ms: readonly number[];
    readonly refused_per_second: readonly number[];
    /** @description The indexes of the regions that do not keep up. */
    readonly slow?: readonly number[];
};
export type TrafficSample = {
    readonly age_ms: number;
    readonly accepted: number;
    readonly refused: number;
    /** @description The placements that got their first answer. */
    readonly timed: number;
    /** @description The sum of their waiting times. */
    readonly waited_ms: number;
};
export type RegionAction = "split" | "merge" | "move";
export type RegionChange = {
    readonly action: RegionAction;
    readonly area: Rect;
    /** @description For move: the address of a node. */
    readonly node?: string;
};
export type ListedRegion = {
    readonly x: number;
    readonly y: number;
    readonly width: number;
    readonly height: number;
    /** @description The address of the node to which it was moved. */
    readonly node?: string;
};
export type BalancePlan = {
    readonly settings_version: Count;
    /** @description In order. */
    readonly changes: readonly RegionChange[];
    readonly nodes: readonly NodeLoad[];
};
export type NodeLoad = {
    readonly address: string;
    /** @description Placements in its regions, over the last ten seconds. */
    readonly per_second: number;
    readonly per_second_after: number;
    readonly sessions: Count;
    readonly sessions_after: Count;
};
export type RegionReport = {
    readonly col: Count;
    readonly row: Count;
    readonly rect: Rect;
    /** @description Address of a node; empty when nobody serves. */
    readonly owner: string;
    /** @description The node to which an operator has moved it. It owns the region whenever it serves. */
    readonly moved_to?: string;
    readonly placements: Count;
    /** @description Placement rate over the last ten seconds. */
    readonly per_second: number;
    /** @description How long a recorded placement has waited for the region in those seconds, on average. */
    readonly wait_ms?: number;
    /** @description Placements that were refused as busy in those seconds, because too many waited. */
    readonly refused_per_second?: number;
};
export type Status = {
    readonly version: string;
    /** @description The first 12 digits of the program's commit, with "-modified" after uncommitted changes. Missing if unknown. */
    readonly commit?: string;
    readonly epoch: string;
    readonly incarnation: string;
    readonly store: string;
    /** @description The replication factor of the keyspace. Missing unless the store is Cassandra. */
    readonly replicas?: number;
    readonly readiness: Readiness;
    readonly sessions: Count;
    readonly online: Count;
    readonly watchers?: Watchers;
    readonly settings_version: Count;
    /** @description Every shard has committed the newest settings. */
    readonly in_force: boolean;
    /** @description The board is frozen, and no earlier placement is pending. */
    readonly frozen_fully: boolean;
    /** @description The settings version of each shard. The last one is the ops shard that runs the jobs. */
    readonly shards_in_force: readonly number[] | null;
    readonly open_charges: Count;
    readonly regions: Count;
    readonly blocks: Count;
    readonly users: Count;
    readonly counters: {
        readonly [key: string]: number;
    } | null;
    /** @description What an operator should look at: limits that turned people away in the last ten minutes, a proxy that hides its visitors. */
    readonly warnings: readonly string[];
    /** @description No node can use the store, so nobody can place or change anything. A slow store is not down. */
    readonly store_down?: boolean;
    readonly backup?: BackupStatus;
    readonly upgrade?: UpgradeReport;
    readonly access?: Access;
};
export type Access = {
    /** @description Only the players can see the board. Otherwise everybody can. */
    readonly private: boolean;
    /**
     * @description Who is signed in, or can sign in. docs/sign-in.md explains the values.
     * @enum {string}
     */
    readonly players: "anybody" | "accounts" | "room_code" | "accounts_with_code" | "invited_and_visitors" | "invited_and_named" | "invited" | "external";
};
export type BackupStatus = {
    /** @description The node has found a complete copy of its board in the backup. */
    readonly copied: boolean;
    /** @description Age of the newest copy. It grows on an idle board, which does no harm. */
    readonly age_ms: number;
    /** @description Age of the oldest change that no copy has, or how late the check is; else 0. */
    readonly behind_ms: number;
    /** @description The copy is more than a minute further behind than its interval (on Cassandra two intervals). Or a cluster's urgent copy is late. */
    readonly failing: boolean;
    /** @description Why the copy cannot be sent or checked. */
    readonly error?: string;
    /** @description The board's ID in the backup. */
    readonly board?: string;
    /** @description Age of the last check that found the copy complete. */
    readonly check_age_ms?: number;
    /** @description That check is over five minutes old. */
    readonly check_overdue?: boolean;
    /** @description The board is unchanged since its restore, so the node sends nothing. */
    readonly waiting?: boolean;
    /** @description On Cassandra, the placements since the newest copy began. */
    readonly lacks_placements?: number;
    /** @description On Cassandra, the board was closed after the newest copy began. */
    readonly lacks_closing?: boolean;
    /** @description On Cassandra, a setting or a protection, such as a ban, is newer than the newest copy. */
    readonly lacks_decisions?: boolean;
};
export type VerifyLine = {
    /** @description Blocks replayed. */
    readonly done?: number;
    readonly total?: number;
    readonly error?: string;
    readonly report?: {
        readonly blocks: number;
        readonly commits: number;
        readonly placements: number;
        readonly users: number;
        readonly violations: readonly {
            readonly invariant: string;
            readonly what: string;
        }[] | null;
        readonly violation_count: number;
        /** @description What was not checked and why, a sentence each. */
        readonly skipped?: readonly string[];
        readonly elapsed_ms: number;
    };
};
export type Problem = {
    /** @description The code, prefixed with urn:placed:problem: */
    readonly type: string;
    /** @description One sentence for people. */
    readonly title: string;
    readonly status: number;
    readonly detail?: string;
    readonly code: ProblemCode;
    /** @description When to try again; also as Retry-After. */
    readonly retry_after_ms?: number;
    /** @description After a refused placement, the `turn` to send with the next one. */
    readonly next_turn?: number;
    readonly banned_until_ms?: BannedUntil;
    readonly reason?: BanReason;
    /** @description The tile's current colour after a refused placement. */
    readonly true_colour?: number;
    /** @description The newest settings after a conflict. */
    readonly newest?: SettingsRecord;
    /** @description With network: when newcomers may join from it again. */
    readonly closed_until_ms?: number;
    /** @description With refused: the request needs a newer format of the board, which waits until all nodes are upgraded. */
    readonly upgrading?: boolean;
    /** @description With name_taken: the name only looks like somebody else's. */
    readonly similar?: boolean;
    /**
     * @description With invite_name: the link makes its first user the host.
     * @enum {string}
     */
    readonly role?: "host";
    /** @description One message for each invalid setting. */
    readonly faults?: readonly string[];
};
export type ProblemCode = "admin_token" | "auth" | "bad_message" | "bad_request" | "banned" | "board_large" | "bounds" | "browser_banned" | "busy" | "captcha" | "captcha_unavailable" | "card_code" | "card_staff" | "clock" | "address" | "colour" | "conflict" | "connections" | "cooldown" | "draining" | "edit_conflict" | "event_id" | "forbidden" | "private" | "frozen" | "groups_off" | "idempotency_key" | "internal" | "invite" | "invite_name" | "loading" | "media_type" | "method" | "name_blocked" | "name_taken" | "network" | "not_found" | "origin" | "other_board" | "outcome_unknown" | "page" | "protected" | "proxy" | "rate" | "rankings" | "refused" | "role" | "room" | "running" | "settings" | "sign_in" | "sign_ins" | "store" | "streams" | "subprotocol" | "superseded" | "template" | "token" | "too_large" | "turn" | "unknown" | "upgrade" | "user_name" | "user_reserved";
