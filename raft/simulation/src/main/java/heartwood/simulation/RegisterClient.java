package heartwood.simulation;

/**
 * A client with one request at a time: it waits for an answer or an error, or gives up after a
 * while and turns to another node. Confined to the simulation.
 */
final class RegisterClient extends SimClient {
  private static final int KEYS = 4;

  private final RegisterWorkload workload;

  /**
   * The chance that a request is a read. A client that only reads stays with a deposed leader,
   * which is the only way to notice that this leader serves stale data.
   */
  private final double readChance;

  private final long patienceMicros;

  /** The chance, after each answer, that a client turns to another node. */
  private final double roamChance;

  private SimNode target;

  /** The number of the latest request. Answers to older ones are ignored. */
  private long currentId;

  /** An ordinary client. */
  static RegisterClient any(Simulation simulation, RegisterWorkload workload) {
    SimRandom random = simulation.random();
    return new RegisterClient(
        simulation,
        workload,
        simulation.someNode(),
        simulation.plan().aimed().isMostlyRead() && random.chance(0.6)
            ? 1
            : random.below(11) / 10.0,
        20_000 + random.skewedUpTo(simulation.plan().maxPatienceMicros()),
        random.chance(0.3) ? random.below(10) / 20.0 : 0);
  }

  /** A patient client that writes and reads. If its requests fail, the cluster does not work. */
  static RegisterClient probe(Simulation simulation, RegisterWorkload workload) {
    return new RegisterClient(
        simulation, workload, simulation.someLeader(), 0.5, FaultPlan.MAX_PATIENCE_MICROS, 0);
  }

  private RegisterClient(
      Simulation simulation,
      RegisterWorkload workload,
      SimNode target,
      double readChance,
      long patienceMicros,
      double roamChance) {
    super(simulation);
    this.workload = workload;
    this.target = target;
    this.readChance = readChance;
    this.patienceMicros = patienceMicros;
    this.roamChance = roamChance;
  }

  @Override
  protected void ask() {
    if (!isActive()) {
      return;
    }
    RegisterOperation operation =
        new RegisterOperation(
            simulation.nextOperationId(),
            anyKind(),
            random.below(KEYS),
            workload.history().completedIndex());
    currentId = operation.id;
    SimNode node = target;
    events.schedule(delayMicros(), () -> workload.server(node).request(operation, this));
    events.schedule(patienceMicros, () -> onGiveUp(operation));
  }

  private RegisterOperation.Kind anyKind() {
    if (random.chance(readChance)) {
      return RegisterOperation.Kind.READ;
    }
    return random.chance(0.5) ? RegisterOperation.Kind.WRITE : RegisterOperation.Kind.INCREMENT;
  }

  /** The node answers. The client receives the answer after a delay. */
  void reply(RegisterOperation operation, long index) {
    events.schedule(delayMicros(), () -> onReply(operation, index));
  }

  void replyFailed(RegisterOperation operation) {
    events.schedule(delayMicros(), () -> onGiveUp(operation));
  }

  private void onReply(RegisterOperation operation, long index) {
    if (operation.id != currentId) {
      return;
    }
    currentId = 0;
    workload.history().onCompleted(operation, index);
    if (operation.kind == RegisterOperation.Kind.READ) {
      reads++;
    } else {
      writes++;
    }
    if (random.chance(roamChance)) {
      target = random.chance(0.5) ? simulation.someLeader() : simulation.someNode();
    }
    next();
  }

  private void onGiveUp(RegisterOperation operation) {
    if (operation.id != currentId) {
      return;
    }
    currentId = 0;
    target = random.chance(0.7) ? simulation.someLeader() : simulation.someNode();
    next();
  }

  private void next() {
    boolean isRare = readChance < 1 && simulation.plan().aimed().isMostlyRead();
    events.schedule(random.skewedUpTo(isRare ? 600_000 : 40_000), this::ask);
  }

  private long delayMicros() {
    return random.between(20, 500);
  }
}
