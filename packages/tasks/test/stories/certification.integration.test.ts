import { rmSync } from "node:fs";
import { join } from "node:path";
import * as certification from "@touchmark/tasks/certification";
import { describeApproval, pendingApprovals } from "@touchmark/tasks/internal/identity";
import { expect } from "vitest";
import { taskStories } from "../../../../test/support/stories/story.ts";

taskStories("certification", {
  async "a standards body publishes a standard and oversees accreditations and certificates"(story) {
    await story.example(certification.createStandard);
    const longCode = `certification standard create ${"A".repeat(33)} --as bureau`;
    expect(await story.failure(longCode)).toContain("empty or too long");
    const { standard } = await story.example(certification.reviseStandard);
    await story.example(certification.retireStandard);
    expect(await story.json(`certification standard show ${standard} --as bureau`)).toMatchObject({
      record: { version: 2, status: "WITHDRAWN" },
    });

    await story.example(certification.dismissAssessor);
    const unasked = "certification certificate create machine mia-printer --verdict pass --as certifier";
    expect(await story.failure(unasked)).toContain("NOT_APPOINTED");
    await story.example(certification.appointAssessor);
    const { certificate = "" } = await story.example(certification.createCertificate);
    const recall = `service recall create --machine mia-printer --from 2026-01-01 --to 2026-01-02 --reason Drift --certificate ${certificate} --as certifier`;
    expect(await story.failure(recall)).toContain("has not accepted your certificate");
    await story.example(certification.acceptCertificate, { cert1k3v9x2mq: certificate });
    await story.run(recall);
    await story.example(certification.revokeCertificate, { cert1k3v9x2mq: certificate });
    const revoked = await story.read(certification.showCertificate, { cert1k3v9x2mq: certificate });
    expect(revoked).toMatch(/status +REVOKED/);

    const { accreditation } = await story.example(certification.createAccreditation);
    const shown = () => story.json(`certification accreditation show ${accreditation} --as bureau`);
    await story.example(certification.suspendAccreditation);
    expect(await shown()).toMatchObject({ record: { status: "SUSPENDED" } });
    await story.example(certification.reinstateAccreditation);
    expect(await shown()).toMatchObject({ record: { status: "ACTIVE" } });
    await story.example(certification.revokeAccreditation);
    expect(await shown()).toMatchObject({ record: { status: "REVOKED" } });
  },

  async "a certifier's employee issues a certificate without the company's key"(story) {
    await story.run("participant staff appoint tester --role quality --as certifier");
    const company = await story.as("certifier");
    const issuer = await company.me();
    rmSync(join(story.home, "keys", "certifier.json"));
    const asStaff = "--as tester --for certifier";
    const { certificate = "" } = await story.interrupted(
      `certification certificate create machine mia-printer --verdict fail --report report.pdf ${asStaff}`,
    );
    expect(await story.json(`certification certificate show ${certificate} --as tester`)).toMatchObject({
      record: { verdict: "FAIL" },
    });
    await story.attempt(`certification certificate revoke ${certificate} --reason Mistake ${asStaff} --yes`);
    const requests = await pendingApprovals(company, issuer);
    const summaries = await Promise.all(requests.map((it) => describeApproval(company, it.record)));
    expect(summaries[0]?.lines).toContainEqual({
      label: "Certificate",
      value: expect.stringMatching(/ certificate for mia-printer \(cert1\w+\)$/),
    });
  },

  async "a programme is audited, certified, amended, suspended and revoked"(story) {
    const { programme } = await story.example(certification.createProgramme);
    const shown = () => story.json(`certification programme show ${programme} --as sue`);
    const { audit = "" } = await story.example(certification.createAudit);
    expect(await story.read(certification.showAudit, { audt1k3v9x2mq: audit })).toMatch(/status +PASS/);
    await story.example(certification.certifyProgramme);
    await story.example(certification.amendProgramme);
    await story.example(certification.suspendProgramme);
    expect(await shown()).toMatchObject({ record: { status: "SUSPENDED", capacity: 400_000_000 } });
    expect(await shown()).toMatchObject({ used: 0, remaining: 400_000_000 });
    expect(await story.json(`certification programme show ${programme} --as max`)).not.toHaveProperty("used");
    expect(await story.run("certification programme list --as sue")).toMatch(/used +remaining/i);
    await story.example(certification.reinstateProgramme);
    await story.example(certification.revokeProgramme);
    expect(await shown()).toMatchObject({ record: { status: "REVOKED" } });
  },
});
