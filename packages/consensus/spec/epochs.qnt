/// A change of the validator set, after which the Byzantine validator obtains the retired keys (E-1, M-5).
/// Agreement is reduced to one open height. agreement.qnt has the window, early FINALs and restarts.
module epochs {
  /// The validators of each epoch. With the keys of 4 and 5, the Byzantine validator is a quorum of epoch 0.
  pure val SETS = [Set(0, 1, 4, 5), Set(0, 1, 2, 3)]
  pure val BYZANTINE = 0
  pure val QUORUM = 3
  /// The last height of epoch 0.
  pure val EPOCH_END = 1

  /// A cut is written as the choices that lead to it, one per height.
  type Cut = List[int]
  /// A vote, or a certificate, which is a quorum of votes.
  type Point = { epoch: int, view: int, cut: Cut }
  /// `final` and `lock` each hold at most one certificate.
  type ViewChange = { epoch: int, view: int, final: Set[Point], lock: Set[Point] }
  type Replica = {
    id: int,
    epoch: int,
    view: int,
    isActive: bool,
    chosen: Set[Cut],               // the cut that the view must propose again, if any
    head: Cut,                      // the last final cut
    final: Set[Point],              // its certificate, if that is of this epoch
    lock: Set[Point],               // the prepare certificate of the open height
    prepared: Set[Point],
    committed: Set[Point],
    viewChanges: Set[ViewChange],
  }

  pure def isPrefixOf(a: Cut, b: Cut): bool = if (length(a) <= length(b)) b.slice(0, length(a)) == a else false
  pure def best(points: Set[Point], rank: Point => int): Set[Point] = points.filter(p => points.forall(q => rank(q) <= rank(p)))
  pure def mayVote(r: Replica): bool = r.isActive and SETS[r.epoch].contains(r.id)
  pure def isOpen(r: Replica, p: Point): bool = p.epoch == r.epoch and p.view == r.view and length(p.cut) == length(r.head) + 1

  /// M-5: all certificates in a message belong to the message's epoch.
  pure def isValid(v: ViewChange): bool = v.final.union(v.lock).forall(p => p.epoch == v.epoch)

  pure def baseOf(viewChanges: Set[ViewChange]): Set[Point] = viewChanges.map(v => v.final).flatten().best(p => length(p.cut))

  /// P-4: the newest certificate above the highest final cut, or else at the lowest prepared height.
  pure def choose(viewChanges: Set[ViewChange]): Set[Cut] =
    viewChanges.map(v => v.lock).flatten()
      .filter(p => baseOf(viewChanges).forall(b => b.cut == p.cut.slice(0, length(p.cut) - 1)))
      .best(p => -length(p.cut)).best(p => p.view).map(p => p.cut)

  pure def prepare(r: Replica, choice: int): Replica = {
    val cut = r.chosen.filter(it => length(it) > length(r.head)).fold(r.head.append(choice), (_, it) => it)
    val vote = { epoch: r.epoch, view: r.view, cut: cut }
    if (r.mayVote() and r.isOpen(vote) and r.head.isPrefixOf(cut) and not(r.prepared.exists(p => r.isOpen(p))))
      { ...r, prepared: r.prepared.union(Set(vote)) }
    else r
  }

  pure def commit(r: Replica, p: Point): Replica =
    if (r.mayVote() and r.isOpen(p)) { ...r, lock: Set(p), committed: r.committed.union(Set(p)) } else r

  /// M-5: a replica ignores other epochs. E-1: the next epoch starts at view 0.
  pure def finalize(r: Replica, p: Point): Replica =
    if (p.epoch != r.epoch or length(p.cut) <= length(r.head)) r
    else if (length(p.cut) == EPOCH_END)
      { ...r, head: p.cut, final: Set(), lock: Set(), epoch: 1, view: 0, isActive: true, chosen: Set() }
    else { ...r, head: p.cut, final: Set(p), lock: Set() }

  pure def leave(r: Replica, epoch: int, view: int): Replica = {
    val own = { epoch: epoch, view: view, final: r.final, lock: r.lock }
    if (epoch == r.epoch and view > r.view and SETS[epoch].contains(r.id))
      { ...r, view: view, isActive: false, viewChanges: r.viewChanges.union(Set(own)) }
    else r
  }

  pure def enter(r: Replica, epoch: int, view: int, viewChanges: Set[ViewChange]): Replica =
    if (epoch == r.epoch and (view > r.view or (view == r.view and not(r.isActive))))
      baseOf(viewChanges).fold({ ...r, view: view, isActive: true, chosen: choose(viewChanges) }, finalize)
    else r

  // ---- The network ----
  // Each step reaches any group of replicas. Every leader may equivocate.

  var replicas: Set[Replica]

  /// The keys leak once the new validators have left epoch 0. Nothing protects a replica that is still there.
  val hasLeaked: bool = replicas.forall(r => r.epoch == 1 or not(SETS[1].contains(r.id)))
  val stolen: Set[int] = Set(BYZANTINE).union(if (hasLeaked) SETS[0].exclude(SETS[1]) else Set())
  val correct: Set[Replica] = replicas.filter(r => not(stolen.contains(r.id)))

  pure val INVENTED: Set[Point] =
    tuples(0.to(1), Set([1], [0, 1], [1, 1, 1, 1, 1, 1])).map(it => { epoch: it._1, view: 0, cut: it._2 })

  def certified(votesOf: Replica => Set[Point]): Set[Point] =
    correct.map(votesOf).flatten().union(INVENTED).filter(p =>
      size(correct.filter(r => votesOf(r).contains(p)).map(r => r.id).union(stolen).intersect(SETS[p.epoch])) >= QUORUM)

  val prepareCertificates: Set[Point] = certified(r => r.prepared)
  val finalityCertificates: Set[Point] = certified(r => r.committed)

  pure def atMostOne(points: Set[Point]): Set[Set[Point]] = points.map(p => Set(p)).union(Set(Set()))

  action apply(group: Set[Replica], change: Replica => Replica): bool =
    replicas' = replicas.map(r => if (group.contains(r)) change(r) else r)

  action receiveNewView(group: Set[Replica], epoch: int, view: int): bool = {
    def sentBy(r) = r.viewChanges.filter(v => v.epoch == epoch and v.view == view)
    nondet senders = correct.filter(r => sentBy(r) != Set()).powerset().filter(it => size(it) == QUORUM - 1).oneOf()
    nondet own = tuples(atMostOne(finalityCertificates), atMostOne(prepareCertificates.filter(p => p.view < view)))
      .map(it => { epoch: epoch, view: view, final: it._1, lock: it._2 }).filter(isValid).oneOf()
    apply(group, r => r.enter(epoch, view, senders.map(sentBy).flatten().union(Set(own))))
  }

  action init = replicas' = 1.to(5).map(id => {
    id: id, epoch: 0, view: 0, isActive: true, chosen: Set(), head: [], final: Set(), lock: Set(),
    prepared: Set(), committed: Set(), viewChanges: Set(),
  })

  /// The dice make most steps reach every replica, so that a random run gets somewhere.
  action step = {
    nondet dice = 1.to(3).oneOf()
    nondet group = (if (dice == 1) correct.powerset() else Set(correct)).oneOf()
    nondet one = correct.oneOf()
    nondet choice = 0.to(1).oneOf()
    any {
      all { one.isActive, apply(group, r => r.prepare(choice)) },
      { nondet p = prepareCertificates.filter(it => one.isOpen(it)).oneOf()
        apply(group, r => r.commit(p)) },
      { nondet p = finalityCertificates.filter(it => length(it.cut) > length(one.head)).oneOf()
        apply(group, r => r.finalize(p)) },
      all { choice == 0 or not(one.isActive), apply(group, r => r.leave(one.epoch, one.view + 1 - choice)) },
      all { not(one.isActive), receiveNewView(group, one.epoch, one.view) },
    }
  }

  /// The final cuts of correct replicas, and all cuts that the new validators certify, lie on one chain.
  val safety: bool = {
    val cuts = correct.map(r => r.head).union(finalityCertificates.filter(p => p.epoch == 1).map(p => p.cut))
    tuples(cuts, cuts).forall(it => it._1.isPrefixOf(it._2) or it._2.isPrefixOf(it._1))
  }
}
