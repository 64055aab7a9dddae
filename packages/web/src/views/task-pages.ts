/** The pages of the tasks that need a value from the browser, such as a new key, and so have no default form. */
export const TASK_PAGES: Readonly<Record<string, string>> = {
  "participant.rotate": "/account",
  "participant.session.create": "/account",
  "participant.set-recovery-key": "/account",
};
