/** L-8 as the specification states it, independently of the operations' declarations. */
const KEYS_AND_GOVERNANCE =
  /^(?:participant|session|delegation|credential|proposal|currency|validator|params)\./;
/** A machine's key would outlive the scope. */
const MACHINE_KEYS = /^machine\.(?:register|rotate|offer|accept)$/;
const EXCEPTIONS = [
  /^participant\.admit$/,
  /^currency\.(?:mint|lock|honour|refund)$/,
  /^delegation\.(?:appoint|update|dismiss|addDevice|removeDevice|renewDevices)$/,
];

export function isDelegable(operation: string): boolean {
  if (EXCEPTIONS.some((it) => it.test(operation))) return true;
  return !KEYS_AND_GOVERNANCE.test(operation) && !MACHINE_KEYS.test(operation);
}
