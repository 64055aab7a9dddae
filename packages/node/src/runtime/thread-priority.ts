import { constants, getPriority, setPriority } from "node:os";

/** When the cores are full, such a thread gets about a third as much CPU time as the consensus thread. */
const NICE_INCREMENT = 5;

/** N-68: lets the threads that vote and execute blocks run before the calling thread. */
export function lowerThreadPriority(): void {
  // On other systems, the priority belongs to the whole process.
  if (process.platform !== "linux") return;
  try {
    setPriority(Math.min(getPriority(process.pid) + NICE_INCREMENT, constants.priority.PRIORITY_LOW));
  } catch {
    // A sandbox can forbid the call. The node is then only slower to vote under overload.
  }
}
