import type { Command } from "commander";
import type { SessionOf } from "../common/session.ts";
import { addAccreditationTasks } from "./accreditation.ts";
import { addAdvanceTasks } from "./advance.ts";
import { addAgentTask } from "./agent.ts";
import { addArbiterTasks } from "./arbiter.ts";
import { addCertificateTasks } from "./certificate.ts";
import { addChannelCloseTasks } from "./channel-close.ts";
import { addDisclosureTasks } from "./channel-disclose.ts";
import { addChannelMemberTasks } from "./channel-members.ts";
import { addChannelRelayTask } from "./channel-relay.ts";
import { addChannelSetupTasks } from "./channel-setup.ts";
import { addChannelShowTasks } from "./channel-show.ts";
import { addChannelTransferTasks } from "./channel-transfer.ts";
import { addCodeTasks } from "./code.ts";
import { addContractTasks } from "./contract.ts";
import { addContractShowTasks } from "./contract-show.ts";
import { addCoreTasks } from "./core.ts";
import { addCredentialTasks } from "./credential.ts";
import { addCurrencyTasks } from "./currency.ts";
import { addDelegationTasks } from "./delegation.ts";
import { addDesignTasks } from "./design.ts";
import { addFileTasks } from "./file.ts";
import { addFileAccessTasks } from "./file-access.ts";
import { addFileShowTasks } from "./file-show.ts";
import { addGatewayTasks } from "./gateway.ts";
import { addGtinTasks } from "./gtin.ts";
import { addInboxTask } from "./inbox.ts";
import { addIntegrationTasks } from "./integrations.ts";
import { addInvoiceTasks } from "./invoice.ts";
import { addInvoiceExportTasks } from "./invoice-export.ts";
import { addJobTasks } from "./job.ts";
import { addKitTasks } from "./kit.ts";
import { addLicenceTasks } from "./licence.ts";
import { addLotTasks } from "./lot.ts";
import { addMachineTasks } from "./machine.ts";
import { addMeterTasks } from "./meter.ts";
import { addNtagTasks } from "./ntag.ts";
import { addOfferTasks } from "./offer.ts";
import { addOrderTasks } from "./order.ts";
import { addDisputeTasks } from "./order-disputes.ts";
import { addAssembleTask } from "./order-parts.ts";
import { addOrderShowTask } from "./order-show.ts";
import { addParticipantTasks } from "./participant.ts";
import { addParticipantKeyTasks } from "./participant-keys.ts";
import { addPayTasks } from "./pay.ts";
import { addProgrammeTasks } from "./programme.ts";
import { addProposalTasks } from "./proposal.ts";
import { addRecallTasks } from "./recall.ts";
import { addRemedyTasks } from "./recall-remedies.ts";
import { addReceivableTasks } from "./receivable.ts";
import { addRemanufactureTasks } from "./remanufacture.ts";
import { addRewardTasks } from "./reward.ts";
import { addRfqTasks } from "./rfq.ts";
import { addRfqShowTask } from "./rfq-show.ts";
import { addSealTasks } from "./seal.ts";
import { addSearchTasks } from "./search.ts";
import { addServiceTasks } from "./service.ts";
import { addSessionTasks } from "./session.ts";
import { addStandardTasks } from "./standard.ts";
import { addUnitTasks } from "./unit.ts";
import { addUnitDocumentTasks } from "./unit-documents.ts";
import { addDidDocumentTask, addUnitExportTasks } from "./unit-export.ts";
import { addUnitPassportTasks } from "./unit-passport.ts";
import { addWarrantyTasks } from "./warranty.ts";

/** Each function adds task commands to the program, or to one of its nouns. */
const TASKS: readonly ((program: Command, sessionOf: SessionOf) => void)[] = [
  // Designs and files
  addDesignTasks,
  addLicenceTasks,
  addKitTasks,
  addFileTasks,
  addFileShowTasks,
  addFileAccessTasks,
  // Trade
  addOfferTasks,
  addOrderTasks,
  addDisputeTasks,
  addArbiterTasks,
  addAssembleTask,
  addOrderShowTask,
  addRfqTasks,
  addRfqShowTask,
  addContractTasks,
  addContractShowTasks,
  addRewardTasks,
  addPayTasks,
  addInvoiceTasks,
  addInvoiceExportTasks,
  addReceivableTasks,
  addAdvanceTasks,
  addCurrencyTasks,
  // Production
  addMachineTasks,
  addStandardTasks,
  addAccreditationTasks,
  addProgrammeTasks,
  addCertificateTasks,
  addLotTasks,
  addJobTasks,
  addAgentTask,
  addGatewayTasks,
  addUnitPassportTasks,
  addUnitDocumentTasks,
  addUnitExportTasks,
  addUnitTasks,
  addGtinTasks,
  addMeterTasks,
  addServiceTasks,
  addSealTasks,
  addNtagTasks,
  addRemanufactureTasks,
  addCoreTasks,
  addWarrantyTasks,
  addCodeTasks,
  addRecallTasks,
  addRemedyTasks,
  // Channels
  addChannelSetupTasks,
  addChannelMemberTasks,
  addChannelShowTasks,
  addChannelTransferTasks,
  addChannelRelayTask,
  addDisclosureTasks,
  addChannelCloseTasks,
  // Integrations
  addIntegrationTasks,
  addDidDocumentTask,
  // Participants and governance
  addParticipantTasks,
  addParticipantKeyTasks,
  addSessionTasks,
  addDelegationTasks,
  addCredentialTasks,
  addProposalTasks,
  // Search and inbox
  addInboxTask,
  addSearchTasks,
];

export function addTaskCommands(program: Command, sessionOf: SessionOf): void {
  for (const add of TASKS) add(program, sessionOf);
}
