import type { Module } from "../../execution/module.ts";
import * as approvals from "./approvals.ts";
import * as auditors from "./auditors.ts";
import * as credentials from "./credentials.ts";
import { setRecoveryCode } from "./customer-recovery.ts";
import { admitCustomer } from "./customers.ts";
import * as delegations from "./delegations.ts";
import * as devices from "./devices.ts";
import { setNotifier } from "./notifications.ts";
import * as keys from "./participant-keys.ts";
import * as participants from "./participants.ts";
import { setServer } from "./servers.ts";
import * as sessions from "./sessions.ts";
import * as staff from "./staff.ts";

/** Participants, their keys, sessions, delegations and credentials. */
export const identityModule = {
  name: "identity",
  operations: {
    "participant.register": participants.registerParticipant,
    "participant.admit": admitCustomer,
    "participant.verify": participants.verifyParticipant,
    "participant.grant": participants.grantRole,
    "participant.withdraw": participants.withdrawRole,
    "participant.affiliate": participants.affiliate,
    "participant.separate": participants.separate,
    "participant.suspend": participants.suspendParticipant,
    "participant.reinstate": participants.reinstateParticipant,
    "participant.rotate": keys.rotateKey,
    "participant.setRecoveryKey": keys.setRecoveryKey,
    "participant.setRecoveryCode": setRecoveryCode,
    "participant.recover": keys.recover,
    "participant.object": keys.raiseObjection,
    "participant.recoverSecond": keys.recoverSecond,
    "participant.setServer": setServer,
    "participant.close": participants.closeParticipant,
    "session.grant": sessions.grant,
    "session.revoke": sessions.revoke,
    "delegation.offer": delegations.offer,
    "delegation.accept": delegations.accept,
    "delegation.revoke": delegations.revoke,
    "delegation.revokeAll": delegations.revokeAll,
    "delegation.invite": staff.invite,
    "delegation.appoint": staff.appoint,
    "delegation.update": staff.update,
    "delegation.dismiss": staff.dismiss,
    "delegation.addDevice": devices.addDevice,
    "delegation.removeDevice": devices.removeDevice,
    "delegation.renewDevices": devices.renewDevices,
    "approval.request": approvals.request,
    "approval.approve": approvals.approve,
    "approval.reject": approvals.reject,
    "auditor.grant": auditors.grant,
    "auditor.accept": auditors.accept,
    "auditor.revoke": auditors.revoke,
    "notification.set": setNotifier,
    "credential.issue": credentials.issue,
    "credential.revoke": credentials.revoke,
  },
  timers: [
    participants.suspensionEnds,
    keys.previousKeyExpires,
    keys.recoveryKeyActivates,
    keys.recoveryDue,
    sessions.sessionExpires,
    delegations.delegationExpires,
    devices.devicesExpire,
  ],
} as const satisfies Module;
