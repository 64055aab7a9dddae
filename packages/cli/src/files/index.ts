import { commands } from "../session/command.ts";
import { addDownloadCommand } from "./download.ts";
import { addFileShowCommands } from "./file-show.ts";

export const addCommands = commands(addDownloadCommand, addFileShowCommands);
