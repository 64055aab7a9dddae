import type { Command } from "commander";
import type { SessionOf } from "../session/session.ts";
import { addDisclosureCommands } from "./channel-disclose.ts";
import { addChannelMemberCommands } from "./channel-members.ts";
import { addChannelRelayCommands } from "./channel-relay.ts";
import { addChannelSetupCommands } from "./channel-setup.ts";
import { addChannelShowCommands } from "./channel-show.ts";
import { addChannelTaskCommands } from "./channel-tasks.ts";
import { addModuleCommands } from "./module.ts";

export function addCommands(program: Command, sessionOf: SessionOf): void {
  addChannelSetupCommands(program, sessionOf);
  addChannelMemberCommands(program, sessionOf);
  addChannelShowCommands(program, sessionOf);
  addChannelTaskCommands(program, sessionOf);
  addChannelRelayCommands(program, sessionOf);
  addDisclosureCommands(program, sessionOf);
  addModuleCommands(program, sessionOf);
}
