/** N-516: how a running network gets what it lacks for trade. */
import type { Role, TradeGap } from "@touchmark/state";
import { fix, orOk, skipped, warning } from "./finding.ts";
import { withNode } from "./subject.ts";

const PROPOSE = "touchmark governance proposal create";
const VOTE = "Most operators must vote for a proposal, and it executes after a delay.";

function grant(role: Role): string {
  return `Run \`${PROPOSE} grant-role NAME ${role}\`.`;
}

/** These are not commands to paste, because the members must first choose a participant. */
const ADVICE: Readonly<Record<TradeGap["code"], string>> = {
  CURRENCY_MISSING: `Appoint an issuer and an attestor with \`${PROPOSE} grant-role\`. Then propose \`add-currency\`, or \`resume-currency\` for a paused one. ${VOTE}`,
  ARBITER_MISSING: `${grant("arbiter")} Once that has executed, run \`${PROPOSE} add-arbiter NAME\`. ${VOTE}`,
  REGISTRAR_MISSING: `${grant("registrar")} ${VOTE}`,
  SEAL_ISSUER_MISSING: `${grant("sealIssuer")} ${VOTE}`,
  STANDARDS_BODY_MISSING: grant("standards"),
  CERTIFIER_MISSING: grant("certifier"),
  SEAL_VERIFIER_MISSING: grant("sealVerifier"),
  ATTESTATION_MISSING:
    "Ask the attestor to run `touchmark pay currency attest AMOUNT CURRENCY --report FILE`.",
  SIGN_UP_SERVER_MISSING: "See docs/guide/integrations/registrar.md.",
  BANK_SERVER_MISSING: "See docs/guide/integrations/bank.md.",
};

export const checkTrade = withNode(({ report: { tradeGaps } }) => {
  const problems = tradeGaps.filter((it) => it.isRequired);
  const others = tradeGaps.filter((it) => !it.isRequired);
  return [
    ...orOk(
      problems.map(({ code, message }) => warning(code, message, fix(ADVICE[code]))),
      "Found nothing that prevents an order.",
    ),
    ...others.map(({ code, message }) => skipped(`Optional: ${message} ${ADVICE[code]}`)),
  ];
});
