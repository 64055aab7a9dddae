/** The reads of the web app's menu and first page. They are a separate entry point, so that they load no task. */
export { isVoter } from "../domains/governance/proposals.ts";
export { listConversations } from "../domains/messages/conversations.ts";
export { findKeyring, messageSecretOf } from "../shared/messages/keys.ts";
export { findTown, townsOf } from "../shared/pricing/towns.ts";
export { applicationItems, INBOX_GROUP_TITLES, inboxPollerOf, readInbox } from "./inbox.ts";
export { type InboxPoll, InboxPoller } from "./inbox-poller.ts";
export { endsSoon, riskOf } from "./inbox-risks.ts";
