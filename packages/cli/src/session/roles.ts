import { ROLES, type Role } from "@touchmark/state";
import { didYouMean, usageError } from "../terminal/errors.ts";

export function parseRole(text: string): Role {
  const role = ROLES.find((it) => it.toLowerCase() === text.toLowerCase());
  if (role !== undefined) return role;
  const hint = didYouMean(text, ROLES);
  throw usageError(`unknown role ${JSON.stringify(text)}${hint}`, `Choose from ${ROLES.join(", ")}.`);
}
