import { must } from "@touchmark/core";
import { channelActions } from "../../modules/channels/walk-actions.ts";
import { contractActions, kindsForContracts } from "../../modules/contracts/walk-actions.ts";
import { advanceFinance, financeActions } from "../../modules/finance/walk-actions.ts";
import { remanufactureActions } from "../../modules/remanufacture/walk-actions.ts";
import { rateCardActions, unlistedPartActions } from "../../modules/shop/walk-actions.ts";
import { SERIES_ACTIONS } from "../actions/all.ts";
import { advanceAssembly } from "../actions/bills.ts";
import { certificationActions } from "../actions/certification.ts";
import { designActions } from "../actions/designs.ts";
import { fabricationActions } from "../actions/fabrication.ts";
import { advanceChallenge, fileActions } from "../actions/files.ts";
import { governanceActions } from "../actions/governance.ts";
import { gtinActions } from "../actions/gtins.ts";
import { identityActions } from "../actions/identity.ts";
import { invoiceActions } from "../actions/invoices.ts";
import { kitActions } from "../actions/kits.ts";
import { licenceActions } from "../actions/licences.ts";
import { materialActions } from "../actions/materials.ts";
import { advanceFleet, meterActions } from "../actions/meters.ts";
import { orderActions } from "../actions/orders.ts";
import { recallPart } from "../actions/parts.ts";
import { paymentActions } from "../actions/payments.ts";
import { qualityActions } from "../actions/quality.ts";
import { recallActions } from "../actions/recalls.ts";
import { rfqActions } from "../actions/rfqs.ts";
import { sealActions } from "../actions/seals.ts";
import { replenishStock } from "../actions/stock.ts";
import { unitActions } from "../actions/units.ts";
import { warrantyActions } from "../actions/warranties.ts";
import { WALK_DOMAINS } from "../domains.ts";
import type { WalkAction, World } from "../world.ts";
import { ActionPicker, actionsMatching, drawOneOf } from "./picker.ts";
import { advanceOrder } from "./workflows.ts";

interface Theme {
  readonly actions: ActionPicker;
  /** Draws the next step of a workflow. The default advances an order. */
  advance?(world: World): WalkAction | undefined;
}

const ORDERS = { ...orderActions, ...rateCardActions };
const FILES = { ...fileActions, ...unlistedPartActions };
const INVOICES = { ...invoiceActions, ...financeActions };

const SERIES_THEME: Theme = {
  actions: new ActionPicker(
    SERIES_ACTIONS,
    SERIES_ACTIONS,
    actionsMatching(/^(?:lot\.(?:split|merge|lose|quarantine|release)|job\.start|recall\.open)$/),
    { "recall.open": [5, recallPart] },
  ),
  advance: () => undefined,
};
const MAIN_CHAIN_THEME: Theme = {
  actions: new ActionPicker(channelActions, channelActions, paymentActions),
  advance: () => undefined,
};
const CHANNEL_THEME: Theme = { actions: new ActionPicker(channelActions, paymentActions, governanceActions) };

/**
 * Each walk concentrates on a few modules, selected by its seed. With equal weights, few workflows would
 * finish.
 */
const THEMES: readonly Theme[] = [
  { actions: new ActionPicker(identityActions, certificationActions, governanceActions) },
  { actions: new ActionPicker(designActions, ORDERS, fabricationActions) },
  {
    actions: new ActionPicker(designActions, ORDERS, INVOICES, INVOICES),
    advance: (world) => (world.chance(0.8) ? advanceFinance(world) : undefined) ?? advanceOrder(world),
  },
  { actions: new ActionPicker(materialActions, paymentActions, designActions, licenceActions) },
  { actions: new ActionPicker(designActions, rfqActions, rfqActions, paymentActions, fabricationActions) },
  {
    actions: new ActionPicker(
      designActions,
      fabricationActions,
      fabricationActions,
      kitActions,
      ...WALK_DOMAINS.flatMap((it) => it.productActions ?? []),
    ),
  },
  {
    actions: new ActionPicker(ORDERS, kitActions, fabricationActions, unitActions, sealActions, sealActions),
  },
  {
    actions: new ActionPicker(designActions, fabricationActions, unitActions, meterActions),
    advance: advanceFleet,
  },
  { actions: new ActionPicker(fabricationActions, unitActions, recallActions, recallActions, gtinActions) },
  {
    actions: new ActionPicker(fabricationActions, paymentActions, meterActions, contractActions),
    advance: (world) => drawOneOf(world, kindsForContracts(world)),
  },
  {
    actions: new ActionPicker(designActions, ORDERS, licenceActions, FILES, FILES),
    advance: advanceChallenge,
  },
  {
    actions: new ActionPicker(designActions, ORDERS, rfqActions),
    advance: (world) => (world.chance(0.5) ? advanceAssembly(world) : advanceOrder(world)),
  },
  {
    actions: new ActionPicker(
      unitActions,
      remanufactureActions,
      remanufactureActions,
      remanufactureActions,
      warrantyActions,
      warrantyActions,
    ),
    advance: replenishStock,
  },
  MAIN_CHAIN_THEME,
  CHANNEL_THEME,
  SERIES_THEME,
];
/** The first seed whose walk concentrates on parts, batches and purchasing. */
export const SERIES_SEED = THEMES.indexOf(SERIES_THEME);

export function themeOf(seed: number): Theme {
  return must(THEMES[seed % THEMES.length], "a theme");
}

/** H-1: whether the walk runs in a channel instead of on the main chain. */
export function isChannelWalk(seed: number): boolean {
  return themeOf(seed) === CHANNEL_THEME;
}

/** A focused walk draws nothing else, so a short one reaches the rare operations of its module. */
export const FOCUSED = {
  identity: new ActionPicker(identityActions),
  governance: new ActionPicker(governanceActions),
  materials: new ActionPicker(
    materialActions,
    actionsMatching(/^(?:programme\.|assessor\.|audit\.|certificate\.|accreditation\.grant)/),
  ),
  payments: new ActionPicker(paymentActions),
  disputes: new ActionPicker(
    actionsMatching(/^(?:design\.(?:claim|register)|currency\.mint|advance\.(?:request|fund))$/),
    actionsMatching(/^order\.(?:place|accept|dispute|rule)$/),
  ),
  returns: new ActionPicker(
    actionsMatching(
      /^(?:part\.register|lot\.import|purchase\.(?:create|confirm)|shipment\.despatch|credit\.)/,
    ),
    ...Array.from({ length: 3 }, () => actionsMatching(/^shipment\.(?:adjust|receive)/)),
  ),
  channels: MAIN_CHAIN_THEME.actions,
  series: SERIES_THEME.actions,
  outside: new ActionPicker(
    actionsMatching(
      /^(?:part\.register|lot\.(?:import|merge|release)|partner\.|delivery\.|shipment\.receive)/,
    ),
  ),
  counts: new ActionPicker(
    actionsMatching(
      /^(?:part\.(?:register|correct)|lot\.(?:register|import|lose|restore|count|quarantine)|shipment\.(?:despatch|handOver|takeBack|allowReversal|reportBreach))/,
    ),
  ),
  quality: new ActionPicker(
    ...Array.from({ length: 8 }, () => qualityActions),
    actionsMatching(
      /^(?:lot\.(?:register|import|split|merge|release)|shipment\.(?:despatch|receive)|job\.declare|batch\.|part\.register)/,
    ),
    actionsMatching(/^(?:standard\.publish|accreditation\.grant|assessor\.appoint)$/),
  ),
  deviations: new ActionPicker(
    actionsMatching(/^(?:part\.(?:register|setBill|approveDeviation)|lot\.import|job\.declare)/),
  ),
  corrections: new ActionPicker(
    actionsMatching(/^(?:part\.register|lot\.(?:import|split)|batch\.|job\.(?:declare|amend))/),
  ),
};

export type Focus = keyof typeof FOCUSED;
