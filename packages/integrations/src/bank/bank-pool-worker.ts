/** Parses the files of the inbox, outside the server's process. */
import { serveJobs } from "../workers/serve-jobs.ts";
import { readBankPath } from "./import.ts";

const jobs = { readBankPath };

export type BankJobs = typeof jobs;

serveJobs(jobs);
