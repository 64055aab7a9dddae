// K-4: operators vote on a recovery manifest. Operators 0 to 2 are correct. Operator 3 has signed every vote.
module recovery {
  pure val CORRECT = Set(0, 1, 2)
  pure val MANIFESTS = Set("a", "b")
  pure val ROUNDS = 1.to(3)
  pure val QUORUM = 3

  type Vote = { operator: int, round: int, manifest: str }

  var prevotes: Set[Vote]
  var precommits: Set[Vote]

  pure def hasQuorum(votes: Set[Vote], round: int, manifest: str): bool =
    votes.filter(it => it.round == round and it.manifest == manifest).size() + 1 >= QUORUM

  def hasVotedAfter(operator: int, round: int): bool =
    prevotes.union(precommits).exists(it => it.operator == operator and it.round > round)

  // An operator is locked on its latest precommit, until a later round has a quorum of prevotes for another manifest.
  def isUnlocked(vote: Vote): bool = {
    val own = precommits.filter(it => it.operator == vote.operator)
    own.filter(lock => own.forall(it => it.round <= lock.round)).forall(lock =>
      lock.manifest == vote.manifest or
        ROUNDS.exists(it => it > lock.round and it <= vote.round and prevotes.hasQuorum(it, vote.manifest)))
  }

  action init = all { prevotes' = Set(), precommits' = Set() }

  action prevote(vote: Vote): bool = all {
    not(hasVotedAfter(vote.operator, vote.round)) and isUnlocked(vote),
    not(prevotes.exists(it => it.operator == vote.operator and it.round == vote.round)),
    prevotes' = prevotes.union(Set(vote)),
    precommits' = precommits,
  }

  action precommit(vote: Vote): bool = all {
    not(hasVotedAfter(vote.operator, vote.round)),
    prevotes.hasQuorum(vote.round, vote.manifest),
    prevotes' = prevotes,
    precommits' = precommits.union(Set(vote)),
  }

  action wait = all { prevotes' = prevotes, precommits' = precommits }

  action step = {
    val highest = prevotes.fold(1, (max, it) => if (it.round > max) it.round else max)
    val isDecided = MANIFESTS.exists(it => precommits.hasQuorum(highest, it))
    nondet operator = CORRECT.oneOf()
    // Later rounds are mostly tried after a decision, because only then can they do harm.
    nondet round = Set(highest, if (isDecided or prevotes.size() % 3 == 2) highest + 1 else highest).oneOf()
    nondet manifest = MANIFESTS.oneOf()
    val vote = { operator: operator, round: if (round > 3) 3 else round, manifest: manifest }
    any { prevote(vote), precommit(vote), wait }
  }

  val safety = MANIFESTS.filter(manifest => ROUNDS.exists(it => precommits.hasQuorum(it, manifest))).size() <= 1
}
