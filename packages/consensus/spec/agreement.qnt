/// Agreement, view change and restart of four validators, of which one is Byzantine.
/// The rule names, such as P-1, refer to docs/spec/chain/agreement.md. README.md says what is left out.
module agreement {
  pure val VALIDATORS = 0.to(3)
  pure val F = 1
  pure val QUORUM = 3
  /// P-2: the number of heights above the last final one that may be voted on.
  pure val WINDOW = 2
  /// These two only bound the simulation.
  pure val FINAL_HEIGHT_MAX = 3
  pure val VIEW_MAX = 5

  /// A cut is written as the choices that lead to it, one per height. Genesis is [], and the parent of
  /// [0, 1] is [0]. A correct leader always chooses 0. A Byzantine leader can also choose 1.
  type Cut = List[int]
  /// A cut in a view: a proposal, a vote, or a certificate, which is a quorum of votes.
  type Point = { view: int, cut: Cut }
  type ViewChange = { signer: int, view: int, final: Cut, certificates: Set[Point] }
  type NewView = { view: int, viewChanges: Set[ViewChange] }

  type Replica = {
    id: int,
    // P-7: these fields are in the WAL, and survive a restart.
    view: int,
    isActive: bool,                 // false between VIEW-CHANGE and NEW-VIEW
    chosen: Cut,                    // the view must propose this cut and its ancestors again
    final: Cut,                     // the highest cut with a finality certificate
    stored: Set[Point],             // the prepare certificates that its COMMITs relied on
    proposed: Set[Point],           // everything that it has signed
    prepared: Set[Point],
    committed: Set[Point],
    decided: Set[Point],            // the commit certificates that it has delivered
    finals: Set[Point],             // P-11: it may have signed a FINAL with a view for these
    executed: Set[Cut],             // it may have signed a plain FINAL for these
    viewChanges: Set[ViewChange],
    newViews: Set[NewView],
    // These fields are lost in a restart.
    delivered: Cut,
    proposals: Set[Point],
    certificates: Set[Point],       // prepare certificates
    claims: Set[ViewChange],        // each validator's latest VIEW-CHANGE
  }

  pure def leaderOf(view: int): int = view % size(VALIDATORS)
  pure def height(point: Point): int = length(point.cut)
  pure def prefix(cut: Cut, h: int): Cut = cut.slice(0, h)
  pure def isPrefixOf(a: Cut, b: Cut): bool = if (length(a) <= length(b)) b.prefix(length(a)) == a else false
  pure def isCompatible(a: Cut, b: Cut): bool = a.isPrefixOf(b) or b.isPrefixOf(a)
  pure def longer(a: Cut, b: Cut): Cut = if (length(b) > length(a)) b else a
  pure def has(points: Set[Point], view: int, h: int): bool = points.exists(p => p.view == view and height(p) == h)
  pure def inView(points: Set[Point], view: int): Set[Point] = points.filter(p => p.view == view)
  pure def newest(points: Set[Point]): Set[Point] = points.filter(p => points.forall(q => q.view <= p.view))
  pure def cutOr(points: Set[Point], otherwise: Cut): Cut = points.fold(otherwise, (_, p) => p.cut)

  // ---- Normal case ----

  pure def window(r: Replica): Set[int] = (length(r.final) + 1).to(length(r.final) + WINDOW)

  /// P-1: the certificates of the replica's view for the cuts between its final cut and this one, inclusive.
  pure def chainTo(r: Replica, cut: Cut): Set[Point] =
    (length(r.final) + 1).to(length(cut)).map(h => { view: r.view, cut: cut.prefix(h) })

  /// P-1, P-2: the conditions of both votes.
  pure def mayVoteFor(r: Replica, point: Point): bool =
    if (r.window().contains(height(point))) and {
      r.final.isPrefixOf(point.cut),
      r.delivered.isCompatible(point.cut),
      r.chainTo(point.cut.prefix(height(point) - 1)).subseteq(r.certificates),
    } else false

  /// P-4: above the chosen cut, any cut is allowed.
  pure def followsChoice(r: Replica, point: Point): bool =
    height(point) > length(r.chosen) or point.cut.isPrefixOf(r.chosen)

  /// The leader proposes at the lowest height without a certificate: the chosen cut, or else a new one.
  pure def propose(r: Replica): Replica = {
    val open = r.window().filter(h => not(r.certificates.has(r.view, h)))
    val proposals = open.filter(h => open.forall(other => h <= other) and not(r.proposed.has(r.view, h))).map(h => {
      val parent = r.certificates.inView(r.view).filter(p => height(p) == h - 1).cutOr(r.final)
      { view: r.view, cut: if (h <= length(r.chosen)) r.chosen.prefix(h) else parent.append(0) }
    }).filter(p =>
      if (height(p) <= length(r.chosen)) height(p) > length(r.delivered) or p.cut.isPrefixOf(r.delivered)
      else height(p) > length(r.delivered) and r.delivered.isPrefixOf(p.cut))
    { ...r, proposed: r.proposed.union(proposals), proposals: r.proposals.union(proposals) }
  }

  pure def vote(r: Replica): Replica = {
    val prepares = r.proposals.inView(r.view).filter(p =>
      r.mayVoteFor(p) and r.followsChoice(p) and not(r.prepared.has(r.view, height(p))))
    val commits = r.certificates.inView(r.view).filter(p =>
      r.mayVoteFor(p) and not(r.committed.has(r.view, height(p))))
    { ...r,
      prepared: r.prepared.union(prepares),
      committed: r.committed.union(commits),
      stored: r.stored.union(commits.map(p => r.chainTo(p.cut)).flatten()) }
  }

  /// P-11: a FINAL names the view of the replica's COMMIT, or of a commit certificate.
  pure def voteFinal(r: Replica): Replica = {
    val early = r.committed.filter(p => height(p) == length(r.final) + 1)
    { ...r, finals: r.finals.union(early.union(r.decided).inView(r.view)) }
  }

  /// After every input, a replica signs whatever has become possible.
  pure def react(r: Replica): Replica =
    if (not(r.isActive)) r else (if (leaderOf(r.view) == r.id) r.propose() else r).vote().voteFinal()

  pure def deliver(r: Replica, cut: Cut): Replica =
    { ...r, delivered: longer(r.delivered, cut), executed: r.executed.union(0.to(length(cut)).map(h => cut.prefix(h))) }

  pure def learnFinal(r: Replica, cut: Cut): Replica =
    if (length(cut) > length(r.final)) { ...r.deliver(cut), final: cut }.react() else r

  /// P-6: a replica stores messages only for the 2 * WINDOW heights above its final one.
  pure def isBuffered(r: Replica, point: Point): bool =
    height(point) > length(r.final) and height(point) <= length(r.final) + 2 * WINDOW

  // ---- View change ----

  /// P-4: start at the highest final cut. Then repeatedly take the child with the newest certificate.
  pure def choose(viewChanges: Set[ViewChange]): Cut = {
    val certificates = viewChanges.map(v => v.certificates).flatten()
    range(0, FINAL_HEIGHT_MAX + WINDOW).foldl(viewChanges.fold([], (cut, v) => longer(cut, v.final)), (parent, _) =>
      certificates.filter(p => height(p) == length(parent) + 1 and parent.isPrefixOf(p.cut)).newest().cutOr(parent))
  }

  pure def adopt(r: Replica, viewChanges: Set[ViewChange]): Replica = {
    val carried = viewChanges.map(v => v.certificates).flatten()
    { ...r, certificates: r.certificates.union(carried.filter(p => r.isBuffered(p) and height(p) > length(r.delivered))) }
  }

  pure def enter(r: Replica, newView: NewView): Replica =
    { ...r.adopt(newView.viewChanges), view: newView.view, isActive: true, chosen: choose(newView.viewChanges) }

  pure def withClaim(r: Replica, claim: ViewChange): Replica =
    if (r.claims.exists(v => v.signer == claim.signer and v.view >= claim.view)) r
    else { ...r, claims: r.claims.filter(v => v.signer != claim.signer).union(Set(claim)) }

  /// P-4: a VIEW-CHANGE carries the newest certificate of each height in the window.
  pure def leave(r: Replica, view: int): Replica = {
    val newestOnes = r.window().map(h => r.certificates.filter(p => height(p) == h and p.view < view).newest()).flatten()
    // A replica discards a cut once it has delivered another at the same height.
    val certificates = newestOnes.filter(p => height(p) > length(r.delivered) or p.cut.isPrefixOf(r.delivered))
    val own = { signer: r.id, view: view, final: r.final, certificates: certificates }
    { ...r.withClaim(own), view: view, isActive: false, viewChanges: r.viewChanges.union(Set(own)) }
  }

  pure def requesting(r: Replica, view: int): int = size(r.claims.filter(v => v.view >= view))

  /// P-5: follow F + 1 validators to the highest view that they have all requested.
  pure def follow(r: Replica): Replica = {
    val view = r.claims.fold(r.view, (best, v) => if (v.view > best and r.requesting(v.view) > F) v.view else best)
    if (view > r.view) r.leave(view) else r
  }

  /// P-4: the next leader starts its view with a quorum of VIEW-CHANGEs for exactly that view.
  pure def lead(r: Replica): Replica = {
    val newView = { view: r.view, viewChanges: r.claims.filter(v => v.view == r.view) }
    if (not(r.isActive) and leaderOf(r.view) == r.id and size(newView.viewChanges) >= QUORUM)
      { ...r.enter(newView), newViews: r.newViews.union(Set(newView)) }
    else r
  }

  // ---- Restart ----

  /// P-7: the replica gets its own latest messages back, because it sends them again.
  pure def restarted(r: Replica): Replica =
    { ...r,
      delivered: r.final,
      certificates: r.stored,
      proposals: Set(),
      claims: r.viewChanges.filter(v => v.view == r.view and not(r.isActive)) }

  // ---- The network ----
  // Any signed message can reach any replica at any time, or never. The Byzantine validator signs anything.

  var byzantine: int
  var replicas: int -> Replica
  /// The last step, so that a test can repeat it on the real replica. Unused fields are empty.
  var input: { kind: str, replica: int, point: Point, viewChanges: Set[ViewChange] }

  val correct: Set[Replica] = replicas.keys().map(id => replicas.get(id))

  /// The Byzantine validator completes a quorum of the correct validators' votes.
  def certified(votesOf: Replica => Set[a]): Set[a] =
    correct.map(votesOf).flatten().filter(it => size(correct.filter(r => votesOf(r).contains(it))) + F >= QUORUM)

  val prepareCertificates: Set[Point] = certified(r => r.prepared)
  val commitCertificates: Set[Point] = certified(r => r.committed)
  /// P-11: a finality certificate consists of plain FINALs, or of FINALs that name the same view.
  val certifiedCuts: Set[Cut] = certified(r => r.executed).union(certified(r => r.finals).map(p => p.cut))
  val finalCuts: Set[Cut] = certifiedCuts.filter(cut => length(cut) <= FINAL_HEIGHT_MAX)
  val sentViewChanges: Set[ViewChange] = correct.map(r => r.viewChanges).flatten()

  /// The Byzantine validator cannot forge a certificate, but it can hide any.
  def byzantineViewChanges(view: int): Set[ViewChange] =
    tuples(finalCuts, prepareCertificates.filter(p => p.view < view).map(p => Set(p)).union(Set(Set()))).map(it =>
      { signer: byzantine, view: view, final: it._1, certificates: it._2 })

  def proposalsIn(view: int): Set[Point] =
    if (leaderOf(view) != byzantine) replicas.get(leaderOf(view)).proposed.inView(view)
    else tuples(prepareCertificates.map(p => p.cut).union(Set([])), Set(0, 1)).map(it => { view: view, cut: it._1.append(it._2) })

  pure val NO_POINT: Point = { view: 0, cut: [] }

  action apply(kind: str, point: Point, viewChanges: Set[ViewChange], after: Replica): bool = all {
    byzantine' = byzantine,
    replicas' = replicas.set(after.id, after.react()),
    input' = { kind: kind, replica: after.id, point: point, viewChanges: viewChanges },
  }

  action receiveProposal(r: Replica): bool = {
    nondet point = proposalsIn(r.view).filter(p =>
      r.isBuffered(p) and r.delivered.isCompatible(p.cut) and not(r.proposals.has(r.view, height(p)))).oneOf()
    apply("proposal", point, Set(), { ...r, proposals: r.proposals.union(Set(point)) })
  }

  action receivePrepares(r: Replica): bool = {
    nondet point = prepareCertificates.inView(r.view).exclude(r.certificates).filter(p => r.isBuffered(p)).oneOf()
    apply("prepares", point, Set(), { ...r, certificates: r.certificates.union(Set(point)) })
  }

  /// P-6: COMMITs of any view count.
  action receiveCommits(r: Replica): bool = {
    nondet point = commitCertificates.filter(p => r.isBuffered(p) and height(p) == length(r.delivered) + 1).oneOf()
    apply("commits", point, Set(), { ...r.deliver(point.cut), decided: r.decided.union(Set(point)) })
  }

  action receiveFinals(r: Replica): bool = {
    nondet cut = finalCuts.filter(it => length(it) > length(r.final)).oneOf()
    apply("finals", { view: 0, cut: cut }, Set(), r.learnFinal(cut))
  }

  /// P-5: the timer runs while the window is open, or once a quorum has requested the pending view.
  action timeOut(r: Replica): bool = all {
    r.view < VIEW_MAX,
    if (r.isActive) r.window().contains(length(r.delivered) + 1) else r.requesting(r.view) >= QUORUM,
    apply("timeout", NO_POINT, Set(), r.leave(r.view + 1).lead()),
  }

  action receiveViewChange(r: Replica): bool = {
    nondet view = sentViewChanges.map(v => v.view).filter(it => it > r.view or (it == r.view and not(r.isActive))).oneOf()
    nondet signer = VALIDATORS.filter(id => not(r.claims.exists(v => v.signer == id and v.view >= view))).oneOf()
    nondet claim = (if (signer == byzantine) byzantineViewChanges(view)
      else sentViewChanges.filter(v => v.signer == signer and v.view == view)).oneOf()
    apply("viewChange", NO_POINT, Set(claim), r.learnFinal(claim.final).adopt(Set(claim)).withClaim(claim).follow().lead())
  }

  action receiveNewView(r: Replica): bool = {
    nondet view = sentViewChanges.map(v => v.view).filter(it => it > r.view or (it == r.view and not(r.isActive))).oneOf()
    nondet own = byzantineViewChanges(view).oneOf()
    nondet viewChanges = (if (leaderOf(view) != byzantine)
      replicas.get(leaderOf(view)).newViews.filter(it => it.view == view).map(it => it.viewChanges)
      else sentViewChanges.filter(v => v.view == view).union(Set(own)).powerset().filter(it => size(it) == QUORUM)).oneOf()
    val base = viewChanges.fold([], (cut, v) => longer(cut, v.final))
    apply("newView", { view: view, cut: choose(viewChanges) }, viewChanges,
      r.learnFinal(base).enter({ view: view, viewChanges: viewChanges }))
  }

  action init = {
    nondet id = 0.to(2).oneOf()
    all {
      byzantine' = id,
      replicas' = VALIDATORS.exclude(Set(id)).mapBy(it => {
        id: it, view: 0, isActive: true, chosen: [], final: [], stored: Set(),
        proposed: Set(), prepared: Set(), committed: Set(), decided: Set(), finals: Set(), executed: Set([]),
        viewChanges: Set(), newViews: Set(),
        delivered: [], proposals: Set(), certificates: Set(), claims: Set(),
      }.react()),
      input' = { kind: "start", replica: id, point: NO_POINT, viewChanges: Set() },
    }
  }

  /// The dice make faults rarer than messages, so that a random run gets somewhere.
  action step = {
    nondet r = correct.oneOf()
    nondet dice = 1.to(12).oneOf()
    any {
      receiveProposal(r),
      receivePrepares(r),
      all { dice <= 6, receiveCommits(r) },
      all { dice <= 4, receiveFinals(r) },
      receiveViewChange(r),
      receiveNewView(r),
      all { dice >= 11, timeOut(r) },
      all { dice == 10, apply("restart", NO_POINT, Set(), r.restarted()) },
      apply("nothing", NO_POINT, Set(), r),
    }
  }

  // ---- Invariants ----

  /// No two correct replicas execute conflicting cuts, and no two conflicting cuts can be committed.
  val noFork: bool = {
    val cuts = correct.map(r => r.executed).flatten().union(commitCertificates.map(p => p.cut))
    tuples(cuts, cuts).forall(it => it._1.isCompatible(it._2))
  }

  /// P-11: every finality certificate names a cut that is committed, by itself or through a descendant.
  val finalIsDecided: bool =
    certifiedCuts.forall(cut => cut == [] or commitCertificates.exists(p => cut.isPrefixOf(p.cut)))

  /// Once a cut can be committed, no correct replica prepares a conflicting cut in a later view.
  val locksHold: bool =
    tuples(commitCertificates, correct.map(r => r.prepared).flatten()).forall(it =>
      it._2.view <= it._1.view or it._1.cut.isCompatible(it._2.cut))

  /// A correct replica signs one cut per view and height in each phase.
  val noEquivocation: bool = correct.forall(r => Set(r.proposed, r.prepared, r.committed, r.finals).forall(points =>
    size(points) == size(points.map(p => (p.view, height(p))))))

  val safety: bool = noFork and finalIsDecided and locksHold and noEquivocation
}
