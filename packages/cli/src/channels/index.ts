import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addChannelSetupCommands } from "./channel-setup.ts";
import { addChannelMemberCommands } from "./channel-members.ts";
import { addChannelShowCommands } from "./channel-show.ts";
import { addChannelTransferCommands } from "./channel-transfer.ts";
import { addChannelRelayCommands } from "./channel-relay.ts";
import { addDisclosureCommands } from "./channel-disclose.ts";
import { addChannelCloseCommands } from "./channel-close.ts";
import { addModuleCommands } from "./module.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addChannelSetupCommands(program, sessionOf);
  addChannelMemberCommands(program, sessionOf);
  addChannelShowCommands(program, sessionOf);
  addChannelTransferCommands(program, sessionOf);
  addChannelRelayCommands(program, sessionOf);
  addDisclosureCommands(program, sessionOf);
  addChannelCloseCommands(program, sessionOf);
  addModuleCommands(program, sessionOf);
}
