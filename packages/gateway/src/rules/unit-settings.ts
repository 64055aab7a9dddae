/** The keys that the rules for a unit have in common. */
import type { ConfigSection } from "@touchmark/client";
import { DAY, Duration, HOUR, type Id, idFromText, isRejection, SECOND } from "@touchmark/core";

export interface UnitSettings {
  readonly unit: Id<"unit">;
  /** The interval between events. */
  readonly every: Duration;
}

export function readUnitSettings(section: ConfigSection): UnitSettings {
  const unit = section.parsed("unit", "a unit's full id, as `touchmark unit show` prints it", (text) => {
    const id = idFromText("unit", text);
    return isRejection(id) ? undefined : id;
  });
  return {
    unit: unit ?? section.missing("unit"),
    every: section.duration("every", Duration.of(SECOND), Duration.of(30n * DAY)) ?? Duration.of(HOUR),
  };
}
