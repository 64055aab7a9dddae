export { INTEGRATIONS } from "./all.ts";
export { CaptureJobs } from "./epcis/capture-jobs.ts";
export { ApiKeys } from "./server/api-keys.ts";
export { Database } from "./server/database.ts";
export { planServer, type ServerPlan, startServer } from "./server/server.ts";
export { startCursor } from "./webhooks/cursor.ts";
export { readWebhookSettings } from "./webhooks/settings.ts";
export { type Webhook, WebhookStore } from "./webhooks/store.ts";
