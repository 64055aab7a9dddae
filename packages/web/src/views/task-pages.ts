/** The pages of the tasks that need a value from the browser, such as a new key, and so have no default form. */
export const TASK_PAGES: Readonly<Record<string, string>> = {
  "channel.create": "/channels",
  "channel.join": "/channels",
  "file.download": "/files",
  "production.machine.create": "/workshop",
  "production.machine.rotate": "/workshop",
  "production.machine.accept": "/workshop",
  "unit.code.check": "/labels",
  "unit.code.create": "/labels",
  "unit.seal.create": "/workshop/seals",
  "participant.rotate": "/account",
  "participant.session.create": "/account",
  "participant.staff.appoint": "/account/staff",
  "participant.set-recovery-key": "/account",
};
