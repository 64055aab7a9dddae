/** 8. Honest work is not blocked or marked. Compares the ledger with reality after all work has ended. */
import { STARTING_CASH, TRADERS } from "../network.ts";
import type { Warning } from "../observe.ts";
import { tryToSell, tryToUse } from "../trials.ts";
import { OK } from "../world.ts";
import type { Episode } from "./episode.ts";
import { type Bin, type Defect, hasUnprovenOrigin, mayContain, needsWarning } from "./reality.ts";

function* problemsOf(episode: Episode, bin: Bin): Iterable<string> {
  const { world, reality } = episode;
  const goods = episode.goodsOf(bin);
  const shown = world.view.warningsOn(bin.lot);
  // A correction's warning says that the goods may contain blocked material.
  const isAbout = ({ id, cause }: Warning, { warning, kind }: Defect) =>
    id === warning || (kind === "block" && cause === "correction");
  // That warning can replace the block itself only if the goods' origin is unproven.
  const isEnough = (it: Warning, defect: Defect) =>
    hasUnprovenOrigin(bin) ? isAbout(it, defect) : it.id === defect.warning;
  for (const defect of reality.defects)
    if (needsWarning(bin, defect) && !shown.some((it) => isEnough(it, defect)))
      yield `defective goods have no warning (${defect.kind})`;
  for (const warning of shown)
    if (!reality.defects.some((it) => isAbout(warning, it) && mayContain(bin, it)))
      yield `goods show a warning that is not about them (${warning.cause})`;
  if (goods.owner !== bin.owner || goods.quantity !== bin.quantity) yield "the recorded stock is wrong";
  if (reality.isDefective(bin)) return;
  for (const defect of goods.defects) yield `good goods show ${defect}`;
  for (const [use, code] of Object.entries({ used: tryToUse(world, goods), sold: tryToSell(world, goods) }))
    if (code !== OK) yield `${reality.describeGood([bin])} cannot be ${use} (${code})`;
}

export function checkHonestWork(episode: Episode): void {
  const { world, reality } = episode;
  // A refusal that is already reported explains why its goods are stuck.
  const isExplained = episode.failures.length > 0;
  for (const bin of reality.bins.filter((it) => it.quantity > 0))
    if (!bin.isBusy) for (const problem of problemsOf(episode, bin)) episode.fail(problem, bin.name, [bin]);
    else if (!isExplained && !reality.isDefective(bin)) episode.fail("good goods are stuck", bin.name, [bin]);
  for (const company of TRADERS) {
    const [income, agreed] = [world.view.cash(company) - STARTING_CASH, reality.incomeOf(company)];
    const traded = reality.bins.filter(({ sale }) => sale?.buyer === company || sale?.seller === company);
    if (income !== agreed)
      episode.fail("the money differs from the agreement", `${company} got ${income}, not ${agreed}`, traded);
    if (world.view.held(company) > 0 || world.view.debts(company).length > 0)
      episode.fail("money is stuck", company, traded);
  }
  for (const fault of world.faults) episode.fail("a handler throws", fault, reality.bins);
}
