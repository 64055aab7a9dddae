import { commands } from "../../session/command.ts";
import { addChannelRelayCommands } from "./channel-relay.ts";
import { addChannelSetupCommands } from "./channel-setup.ts";
import { addChannelShowCommands, addDisclosureCommands } from "./channel-show.ts";
import { addChannelTaskCommands } from "./channel-tasks.ts";
import { addModuleCommands } from "./module.ts";

export const addCommands = commands(
  addChannelSetupCommands,
  addChannelShowCommands,
  addChannelTaskCommands,
  addChannelRelayCommands,
  addDisclosureCommands,
  addModuleCommands,
);
