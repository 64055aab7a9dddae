/** The local test network and its demos. */

export { FACTORY_ALLOWANCE } from "@touchmark/tasks/internal/governance";
export { Actors } from "./actors.ts";
export { DevnetChannel } from "./channel.ts";
export { partiesPath } from "./companies.ts";
export { hasCatalogue } from "./demos/catalogue.ts";
export type { Demo, DemoOutput } from "./demos/demo.ts";
export { runManufacturingDemo } from "./demos/manufacturing.ts";
export { equipMaker, makeStock, publishProduct } from "./demos/products.ts";
export { connectToDevnet, devnetStatus } from "./demos/running-devnet.ts";
export {
  ACCESS_MODES,
  type Access,
  apiUrl,
  CHANNEL_NAME,
  CURRENCY,
  type Devnet,
  existingDevnet,
  findDevnet,
  foundingDomains,
  mailViewerUrl,
  metricsUrl,
  nodeHome,
  nodeInitialiser,
  openFollower,
  protocolOf,
  requireFreePorts,
  type ServiceName,
  servicePort,
  serviceUrl,
  setProtocol,
  testBankUrl,
  webUrl,
} from "./devnet-home.ts";
export { DEMOS, requireDemoDomains } from "./domains.ts";
export { handOverLot } from "./equipment.ts";
export { fund, giveMoney } from "./faucet.ts";
export { PREFIXES } from "./gtins.ts";
export { emailedCode, mailTo, startMail } from "./mail.ts";
export { nodeApi } from "./node-api.ts";
export { NodeProcesses } from "./node-processes.ts";
export { createDevnet, openDevnet, openTestnet } from "./open-devnet.ts";
export { withOperatorApis } from "./operator-apis.ts";
export { listedParticipants } from "./participants.ts";
export { publishRateCards } from "./rate-cards.ts";
export { DevnetServers, type MakerServer } from "./servers.ts";
export { DevnetService } from "./service.ts";
export { setUp } from "./setup.ts";
export { appointAgent, offerMaterial } from "./trade/agents.ts";
export { admitFollower, grantFactoryAllowance } from "./votes.ts";
