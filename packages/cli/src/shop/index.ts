import { commands } from "../session/command.ts";
import { addReviewCommands } from "./reviews.ts";

export const addCommands = commands(addReviewCommands);
