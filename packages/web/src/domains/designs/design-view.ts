import type { Id } from "@touchmark/core";
import type { DesignPage } from "@touchmark/tasks/internal/designs";

/** The props of every part of a design's page. */
export interface DesignView {
  readonly id: Id<"vers">;
  /** The version's id as text. */
  readonly idText: string;
  readonly title: string;
  readonly page: DesignPage;
}
