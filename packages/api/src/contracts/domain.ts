import type { Domain } from "../declaration/domain.ts";

export const contractsDomain = {
  name: "contracts",
  inboxActions: [
    "contract.accept",
    "contract.fund",
    "contract.report",
    "contract.restore",
    "contract.terminate",
    "contract.return",
    "contract.close",
    "contract.reviewDispute",
    "contract.rule",
  ],
  movementReasons: ["contract"],
  holdPurposes: ["contractEscrow", "contractBond", "contractReserve"],
} as const satisfies Domain;
