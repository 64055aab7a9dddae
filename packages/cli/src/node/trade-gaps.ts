/** N-516: how founders add what their network lacks for trade. */
import type { GenesisDraft } from "@touchmark/client";
import type { Role, TradeGap } from "@touchmark/state";
import type { Output } from "../terminal/output.ts";

function addRole(role: Role): string {
  return `One more founder needs --role ${role}.`;
}

/** Undefined if the gap can only be closed after the start, which takes no vote. */
const FIXES: Readonly<Record<TradeGap["code"], string | undefined>> = {
  CURRENCY_MISSING:
    "Define a currency, such as --currency EUR:2. One founder needs --issues EUR, and another --attests EUR.",
  ARBITER_MISSING: "Two founders need --role arbiter, or three if one of them will buy or sell.",
  REGISTRAR_MISSING: addRole("registrar"),
  SEAL_ISSUER_MISSING: addRole("sealIssuer"),
  STANDARDS_BODY_MISSING: addRole("standards"),
  CERTIFIER_MISSING: addRole("certifier"),
  SEAL_VERIFIER_MISSING: addRole("sealVerifier"),
  ATTESTATION_MISSING: undefined,
  SIGN_UP_SERVER_MISSING: undefined,
  BANK_SERVER_MISSING: undefined,
};

type FoundingGap = TradeGap & { readonly fix: string };

/** The gaps that another genesis would close. Undefined if the genesis is of an earlier ledger version. */
export function foundingGaps(draft: GenesisDraft): readonly FoundingGap[] | undefined {
  return draft.inspect().tradeGaps?.flatMap((gap) => {
    const fix = FIXES[gap.code];
    return fix === undefined ? [] : [{ ...gap, fix }];
  });
}

export function gapLines(gaps: readonly FoundingGap[]): readonly string[] {
  return gaps.flatMap((it) => [
    `${it.isRequired ? "Required" : "Optional"}: ${it.message}`,
    `  Fix: ${it.fix}`,
  ]);
}

export function printGaps(out: Output, gaps: readonly FoundingGap[]): void {
  out.note(
    "",
    gaps.some((it) => it.isRequired)
      ? "WARNING: this network cannot take a sealed order. After its start, each fix needs a vote and a waiting period."
      : "This network can take a sealed order without a vote.",
    ...gapLines(gaps),
  );
}
