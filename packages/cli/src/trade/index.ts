import { commands } from "../session/command.ts";
import { addMatchCommand } from "../views/search.ts";
import { addBestPrice } from "./best-price.ts";
import { addOrderShowCommands } from "./order-show.ts";
import { addOrderTermsCommand } from "./order-terms.ts";
import { addRfqShowCommands } from "./rfq-show.ts";

export const addCommands = commands(
  addBestPrice,
  addMatchCommand,
  addOrderTermsCommand,
  addOrderShowCommands,
  addRfqShowCommands,
);
