// The fields of fci.v1 that the dashboard reads, in protobuf's JSON mapping, which omits default values.

declare namespace Api {
  interface Header {
    node: string;
    revision?: string;
    leader?: string;
    staleness?: string;
    failuresTolerated?: number;
  }
  interface Problem {
    code: string; severity: string; subject: string; startTime?: string; message: string; remedy: string;
  }
  interface Reminder { code: string; subject: string; message: string; remedy: string }
  interface Health {
    verdict: string; severity?: string; problems?: Problem[]; omittedProblems?: number; reminders?: Reminder[];
  }
  interface Suggestion { text: string; command?: string }
  interface Failure { message?: string; suggestions?: Suggestion[] }
  interface Hold { reason?: string; by?: string; since?: string; until?: string }

  interface Node {
    name: string;
    spec: { clientAddress?: string; raftRole?: string; drained?: boolean; drainReason?: string; witness?: boolean };
    status: {
      state: string;
      since?: string;
      profile?: string;
      version?: string;
      concerns?: string[];
      downReason?: string;
      networks?: string[];
      fencingDevices?: { id: string; ok?: boolean; failure?: Failure }[];
      fencingProgress?: string;
      drain?: { state?: string; initiator?: string; movedGroups?: string[]; failure?: string };
      maintenance?: Hold;
      pendingRole?: string;
      unattended?: { message: string };
    };
  }

  interface HealthCheck {
    tcp?: { port: number };
    http?: { port: number; path?: string; tls?: boolean };
    grpc?: { port: number };
    exec?: { command: string[] };
    interval?: string;
  }
  interface Resource {
    id: string;
    dependsOn?: { anyOf: string[] }[];
    checks?: HealthCheck[];
    ipAddress?: { address: string };
    postgresql?: { cluster?: string; dataDirectory?: string };
    replicated?: { driver: string[]; process: { command: string[] } };
    ipv6TunnelAddress?: { address?: string };
    networkName?: { fqdn: string };
    process?: { command: string[] };
    systemdUnit?: { unit: string };
    ocf?: { agent: string };
    fileSystem?: { directory: string };
  }
  interface ResourceStatus {
    name: string;
    state: string;
    restarts?: number;
    lastFailure?: Failure;
    keptOffline?: boolean;
    maintenance?: Hold;
    lock?: Hold;
    leftOut?: string;
    ended?: string;
    health?: { ok?: boolean; message?: string };
  }
  interface RequirementResult { node?: string; state: string; message?: string; output?: string; since?: string }
  interface Suspension { limit: string; obstacle?: string; message?: string; watchdogResources?: string[] }
  interface Group {
    name: string;
    /** Only in a summary from /overview, which lacks the resources and most of the last change: its revision. */
    summaryAt?: string;
    /** Only in a summary. */
    addresses?: string[];
    /** Only in a summary. */
    requiredGroups?: string[];
    labels?: Record<string, string>;
    spec: {
      desiredState?: string;
      description?: string;
      resources?: Resource[];
      placement?: { everyNode?: boolean; requires?: { group?: { name: string } }[] };
    };
    status: {
      state: string;
      suspension?: Suspension;
      owner?: string;
      ownerEpoch?: string;
      resources?: ResourceStatus[];
      failure?: Failure;
      lastChange?: Operation;
      instance?: { networkName?: string; aliases?: string[]; addresses?: string[] };
      recentFailovers?: number;
      obstacles?: { node: string; message: string }[];
      standbyNodes?: string[];
      maintenance?: Hold;
      warnings?: { node: string; resource: string; message: string; blocksStart?: boolean }[];
      probeWait?: string;
      requirements?: { description: string; strict?: boolean; results?: RequirementResult[] }[];
      requirementWarning?: string;
      copies?: Copy[];
      copySummary?: string;
      specWarnings?: { reason: string; message: string }[];
    };
  }
  interface Copy {
    node: string;
    role?: string;
    state: string;
    detail?: string;
    flushLagBytes?: string;
    replayLagBytes?: string;
  }

  interface Step { action: string; target?: string; node?: string; state: string; startTime: string; elapsed?: string; failure?: Failure }
  interface Operation {
    name?: string;
    kind: string;
    state: string;
    initiator?: string;
    createTime: string;
    steps?: Step[];
    failure?: Failure;
    outage?: string;
    message?: string;
    fromNode?: string;
    toNode?: string;
    prediction?: Prediction;
  }
  interface Event {
    name: string; time: string; severity: string; reason: string; subject?: string; node?: string; message: string;
    cause?: string; incident?: string; author?: string;
  }
  interface Incident {
    name: string; state: string; subject: string; message: string; severity: string;
    startTime: string; updateTime: string;
  }

  interface Candidate { node: string; eligible?: boolean; chosen?: boolean; rank?: number; verdicts?: { blocking?: boolean; message: string }[] }
  interface Explanation { name: string; headline: string; candidates?: Candidate[]; nextAction?: string; suggestions?: Suggestion[] }
  interface GroupChange {
    group: string; fromNode?: string; toNode?: string; fromInstances?: string[]; toInstances?: string[];
    online?: boolean; reason?: string;
  }
  interface Simulation { plan: { changes?: GroupChange[]; blocked?: Explanation[] }; refused?: string[] }
  interface Prediction { result: string; failure?: Failure; changes?: GroupChange[] }
  interface DryRun {
    operation?: Operation; prediction?: Prediction; quorum?: { verdict: string; message: string };
    /** Added by the page: the refusal of a safe drain that has to wait. */
    waitsFor?: string;
  }
  interface Output { node?: string; resource?: string; lines?: string[]; written?: string; missing?: string }

  interface Change { type: string; object: { node?: Node; group?: Group; event?: Event } }
  interface WatchResponse { header: Header; kind: string; changes?: Change[] }
  interface Dashboard { node: string; url: string }
  interface Session {
    user?: string; role: string; node: string; cluster: string; login?: boolean; token?: string; others?: Dashboard[];
  }
  interface Overview {
    session: Session; header: Header; health: Health; events?: Event[]; nodes: Node[]; groups: Group[];
  }
}
