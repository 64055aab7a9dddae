/// The transaction order that four lanes determine. Lane 0 is Byzantine.
/// The rule names, such as O-1, refer to docs/spec/chain/order.md. README.md says what is left out.
module order {
  pure val LANES = 0.to(3)
  pure val CORRECT = 1.to(3)
  pure val F = 1
  pure val TRANSACTIONS = 1.to(3)
  /// The transaction of a batch that only moves the lane's head.
  pure val HEARTBEAT = 0

  /// Each batch has at most one sighting, whose timestamp is also the batch's head.
  type Batch = { transaction: int, time: int }
  type Lanes = int -> List[Batch]

  var lanes: Lanes
  /// The last cut: how many batches of each lane it covers, and its horizon.
  var tips: int -> int
  var horizon: int
  var ordered: List[int]

  pure def headOf(lane: List[Batch]): int = if (length(lane) == 0) 0 else lane[length(lane) - 1].time
  pure def toSet(items: List[a]): Set[a] = items.foldl(Set(), (all_, it) => all_.union(Set(it)))

  /// The timestamps that these lanes gave a transaction.
  pure def timestamps(known: Lanes, ids: Set[int], transaction: int): Set[int] =
    ids.map(id => toSet(known.get(id))).flatten().filter(it => it.transaction == transaction).map(it => it.time)

  /// O-1: a transaction is due once F + 1 of its timestamps are within the horizon. Timestamps are unique.
  pure def consensusTimestamps(covered: Lanes, transaction: int): Set[int] = {
    val times = timestamps(covered, LANES, transaction)
    times.filter(time => size(times.filter(it => it < time)) == F)
  }

  /// C-2: the latest time up to which all but F lanes have reported every sighting.
  pure def horizonOf(covered: Lanes): int =
    LANES.map(id => headOf(covered.get(id))).fold(0, (best, time) =>
      if (time > best and size(LANES.filter(id => headOf(covered.get(id)) < time)) <= F) time else best)

  /// O-2, O-3: the due transactions, by consensus timestamp.
  pure def block(covered: Lanes, upTo: int, done: Set[int]): List[int] = {
    val due = TRANSACTIONS.exclude(done).map(transaction =>
      consensusTimestamps(covered, transaction).filter(time => time <= upTo).map(time => (time, transaction))).flatten()
    range(0, size(due)).foldl([], (sorted, rank) =>
      due.filter(it => size(due.filter(other => other._1 < it._1)) == rank).fold(sorted, (list, it) => list.append(it._2)))
  }

  action init = all { lanes' = LANES.mapBy(_ => []), tips' = LANES.mapBy(_ => 0), horizon' = 0, ordered' = [] }

  /// Any lane may give any transaction any time after its head. The remainder keeps the lanes' times distinct.
  action sight = {
    nondet id = LANES.oneOf()
    nondet transaction = TRANSACTIONS.exclude(toSet(lanes.get(id)).map(it => it.transaction)).union(Set(HEARTBEAT)).oneOf()
    nondet gap = Set(1, 2, 5).oneOf()
    val time = (headOf(lanes.get(id)) / 4 + gap) * 4 + id
    all {
      lanes' = lanes.setBy(id, lane => lane.append({ transaction: transaction, time: time })),
      tips' = tips, horizon' = horizon, ordered' = ordered,
    }
  }

  /// The leader may be Byzantine: it covers any part of each lane, provided that the horizon advances.
  action commitCut = {
    nondet behind = LANES.setOfMaps(Set(0, 1, 9)).oneOf()
    val nextTips = LANES.mapBy(id => {
      val tip = length(lanes.get(id)) - behind.get(id)
      if (tip > tips.get(id)) tip else tips.get(id)
    })
    val covered = LANES.mapBy(id => lanes.get(id).slice(0, nextTips.get(id)))
    all {
      horizonOf(covered) > horizon,
      lanes' = lanes, tips' = nextTips, horizon' = horizonOf(covered),
      ordered' = ordered.concat(block(covered, horizonOf(covered), toSet(ordered))),
    }
  }

  action step = any { sight, commitCut }

  // ---- Invariants ----

  def correctTimes(transaction: int): Set[int] = timestamps(lanes, CORRECT, transaction)

  /// Every correct validator received `first` before any correct validator received `second`, or could receive it.
  def cameFirst(first: int, second: int): bool = and {
    size(correctTimes(first)) == size(CORRECT),
    tuples(correctTimes(first), correctTimes(second)).forall(it => it._1 < it._2),
  }

  /// Ordering linearizability: such a transaction is ordered first, whatever the leader and lane 0 do.
  val fairOrder: bool = ordered.indices().forall(at => TRANSACTIONS.forall(first =>
    first == ordered[at] or not(cameFirst(first, ordered[at])) or toSet(ordered.slice(0, at)).contains(first)))

  /// A transaction that all correct validators received by the horizon cannot be left out.
  val noCensorship: bool = TRANSACTIONS.forall(it =>
    size(correctTimes(it).filter(time => time <= horizon)) < size(CORRECT) or toSet(ordered).contains(it))

  /// Lane 0 alone cannot get a transaction ordered, and none is ordered twice.
  val validity: bool = size(toSet(ordered)) == length(ordered) and toSet(ordered).forall(it => correctTimes(it) != Set())

  val safety: bool = fairOrder and noCensorship and validity
}
