// The JSON of the desk's routes, as docs/openapi.yaml describes it. Times are Unix milliseconds.

export interface Rect {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** The settings that the desk can change. */
export interface Editable {
  readonly width: number;
  readonly height: number;
  readonly cooldown_ms: number;
  readonly frozen: boolean;
  readonly paused?: boolean;
  readonly protected: readonly Rect[];
  readonly announcement: string;
  readonly announcement_until_ms?: number;
  readonly keep_names?: boolean;
  readonly newcomer_wait_ms?: number;
}

export type Patch = Partial<Editable>;

export interface Planned {
  readonly id: string;
  readonly at_ms: number;
  readonly patch: Patch;
}

export interface Settings extends Editable {
  readonly version: number;
  readonly plan?: readonly Planned[];
  readonly sign_in?: string;
  readonly by: string;
}

export interface SettingsChange {
  readonly patch?: Patch;
  readonly plan_add?: readonly Omit<Planned, "id">[];
  readonly plan_remove?: readonly string[];
}

export interface Summary {
  readonly role: string;
  readonly open_reports: number;
  readonly jobs_running: number;
  readonly settings: Settings;
  readonly people: number;
  readonly ready: boolean;
  readonly reasons: readonly string[];
  readonly warnings?: readonly string[];
  readonly url?: string;
  readonly frozen_by?: string;
}

export interface Painter {
  readonly user: string;
  readonly tiles: number;
  readonly placements: number;
  readonly first_ms: number;
  readonly last_ms: number;
  readonly banned_until_ms: number;
}

export interface Job {
  readonly id: string;
  readonly rect: Rect;
  readonly users?: readonly string[];
  readonly since_ms?: number;
  readonly undoes?: string;
  readonly at_ms: number;
  readonly placed: number;
  readonly done: boolean;
}

/** The answer to a dry run. */
export interface RollbackPlan {
  readonly job: Job;
  readonly tiles: number;
  readonly placements: number;
  readonly picture: Rect;
  readonly png?: string; // base64
}

export interface Ban {
  readonly user: string;
  readonly until_ms: number;
  readonly reason?: string;
}

export interface Report {
  readonly id: string;
  readonly x: number;
  readonly y: number;
  readonly user: string;
  readonly count: number;
  readonly reason: string;
  readonly text?: string;
  readonly at_ms: number;
  readonly state: string;
}

export interface LogEntry {
  readonly at_ms: number;
  readonly by: string;
  readonly what: string;
  readonly target?: string;
  readonly why?: string;
  readonly undo?: string; // the ID of a job that can be undone
  readonly job?: Job;
  readonly ban?: Ban;
  readonly in_force?: boolean; // of the ban
  readonly role?: string;
  readonly count?: number;
  readonly changes?: Partial<Settings>;
}

/** A name with its role and personal link. */
export interface Invite {
  readonly id: string;
  readonly name?: string;
  readonly role?: string;
  readonly state: string; // open, used, expired or revoked
  readonly link?: string;
}
