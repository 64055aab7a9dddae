const CHECK_INTERVAL_MS = 500;

/**
 * Calls `stop` when the `touchmark` command that started this process has ended. A command that is killed
 * cannot stop its nodes, and they would keep their databases locked. An IPC channel would not survive the
 * `execve` in `limitMainHeap`, so this function polls.
 */
export function onParentExit(stop: () => void): void {
  const parent = process.env["STOP_WITH_PARENT_PID"];
  if (parent === undefined) return;
  const timer = setInterval(() => {
    if (`${process.ppid}` === parent) return;
    clearInterval(timer);
    stop();
  }, CHECK_INTERVAL_MS).unref();
}
