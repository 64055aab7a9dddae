import type { Op } from "../../../src/ledger/ledger.ts";
import { channelActions } from "../../modules/channels/walk-actions.ts";
import { contractActions } from "../../modules/contracts/walk-actions.ts";
import { financeActions } from "../../modules/finance/walk-actions.ts";
import { remanufactureActions } from "../../modules/remanufacture/walk-actions.ts";
import { rewardActions } from "../../modules/rewards/walk-actions.ts";
import { reviewActions } from "../../modules/shop/review-walk-actions.ts";
import { rateCardActions, unlistedPartActions } from "../../modules/shop/walk-actions.ts";
import type { ActionTable } from "../world.ts";
import { batchActions } from "./batches.ts";
import { certificationActions } from "./certification.ts";
import { designActions } from "./designs.ts";
import { fabricationActions } from "./fabrication.ts";
import { fileActions } from "./files.ts";
import { governanceActions } from "./governance.ts";
import { gtinActions } from "./gtins.ts";
import { identityActions } from "./identity.ts";
import { invoiceActions } from "./invoices.ts";
import { kitActions } from "./kits.ts";
import { licenceActions } from "./licences.ts";
import { materialActions } from "./materials.ts";
import { meterActions } from "./meters.ts";
import { orderActions } from "./orders.ts";
import { partActions } from "./parts.ts";
import { paymentActions } from "./payments.ts";
import { purchasingActions } from "./purchasing.ts";
import { qualityActions } from "./quality.ts";
import { recallActions } from "./recalls.ts";
import { rfqActions } from "./rfqs.ts";
import { sealActions } from "./seals.ts";
import { unitActions } from "./units.ts";
import { warrantyActions } from "./warranties.ts";

export const SERIES_ACTIONS = { ...partActions, ...batchActions, ...purchasingActions };

/** The type requires an entry for every operation of every module. */
export const ALL_ACTIONS: ActionTable<Op["kind"]> = {
  ...identityActions,
  ...certificationActions,
  ...materialActions,
  ...qualityActions,
  ...designActions,
  ...licenceActions,
  ...remanufactureActions,
  ...warrantyActions,
  ...fileActions,
  ...unlistedPartActions,
  ...paymentActions,
  ...orderActions,
  ...rateCardActions,
  ...kitActions,
  ...rfqActions,
  ...rewardActions,
  ...invoiceActions,
  ...financeActions,
  ...sealActions,
  ...contractActions,
  ...recallActions,
  ...fabricationActions,
  ...unitActions,
  ...meterActions,
  ...governanceActions,
  ...channelActions,
  ...gtinActions,
  ...reviewActions,
  ...SERIES_ACTIONS,
};
