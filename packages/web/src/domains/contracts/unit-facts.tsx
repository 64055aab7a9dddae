import { idToText } from "@touchmark/core";
import type { Unit } from "@touchmark/state";
import type { DetailItems } from "../../ui/details.tsx";

export function unitFacts({ contract }: Unit): DetailItems {
  return [["Contract", contract && <a href={`/contracts/${idToText("ctrt", contract)}`}>Open</a>]];
}
