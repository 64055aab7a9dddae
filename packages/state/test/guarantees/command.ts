import type { Options } from "../walk/options.ts";
import { describeFinding, describeSearch } from "./report.ts";
import { Search } from "./search.ts";

export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** `pnpm walk --guarantees`. Returns whether the guarantees held. */
export function searchGuarantees({
  seed,
  walks,
  seconds = Number.POSITIVE_INFINITY,
  coverage,
}: Options): boolean {
  const search = new Search();
  const isOver = () => cpuSeconds() >= seconds;
  for (let next = seed; next < seed + walks && !isOver(); next++) {
    const printed = search.findings.size;
    search.run(next, isOver);
    for (const finding of [...search.findings.values()].slice(printed)) console.log(describeFinding(finding));
  }
  console.log(`${describeSearch(search, coverage)}\nCPU time: ${cpuSeconds().toFixed(0)} s.`);
  return search.findings.size === 0;
}
