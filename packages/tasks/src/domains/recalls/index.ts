export { quarantineAffected, recallAffected } from "./affected-goods.ts";
export { showRecall, showRecalledLots, showRecalledUnits } from "./reads.ts";
export { acceptRemedy, offerRemedy } from "./recall-remedies.ts";
export { cancelRecall, createRecall } from "./recalls.ts";
export { requestRefund } from "./refund-requests.ts";
export { releaseRecalled } from "./release.ts";
