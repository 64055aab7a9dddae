import type { Nanos } from "@touchmark/core";

/** What a record waits for. The inbox, the pages and the commands get it from one function for each kind. */
export interface NextStep<Role extends string, Action extends string> {
  readonly by: Role;
  readonly action: Action;
  readonly until: Nanos;
  /** What happens at `until`, in complete sentences. They name roles, because every party reads the same text. */
  readonly otherwise: string;
}
