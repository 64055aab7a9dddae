// S-7: a validator signs a lane head only after a quorum has confirmed its clock.
// Validators 0 to 2 are correct, and at most one of their clocks is wrong at a time. Validator 3 is Byzantine.
module clock {
  pure val CORRECT = Set(0, 1, 2)
  pure val QUORUM = 3
  pure val TOLERANCE = 1

  var time: int
  // Each clock minus the real time.
  var error: int -> int
  var isConfirmed: int -> bool
  var laneHead: int -> int

  action init = all {
    time' = 0,
    error' = CORRECT.mapBy(_ => 0),
    isConfirmed' = CORRECT.mapBy(_ => false),
    laneHead' = CORRECT.mapBy(_ => 0),
  }

  action tick = all { time' = time + 1, error' = error, isConfirmed' = isConfirmed, laneHead' = laneHead }

  // A node follows its system clock only when it starts its replica, which is then unconfirmed.
  action restart(v: int, offset: int): bool = all {
    offset == 0 or CORRECT.exclude(Set(v)).forall(it => error.get(it) == 0),
    time' = time,
    error' = error.set(v, offset),
    isConfirmed' = isConfirmed.set(v, false),
    laneHead' = laneHead,
  }

  // The Byzantine validator agrees with every clock.
  action confirm(v: int): bool = all {
    CORRECT.filter(it => error.get(it) - error.get(v) <= TOLERANCE and error.get(v) - error.get(it) <= TOLERANCE).size() + 1 >= QUORUM,
    time' = time,
    error' = error,
    isConfirmed' = isConfirmed.set(v, true),
    laneHead' = laneHead,
  }

  action sign(v: int): bool = all {
    isConfirmed.get(v),
    time + error.get(v) > laneHead.get(v),
    time' = time,
    error' = error,
    isConfirmed' = isConfirmed,
    laneHead' = laneHead.set(v, time + error.get(v)),
  }

  action step = {
    nondet v = CORRECT.oneOf()
    nondet offset = Set(-100, 0, 1, 100).oneOf()
    any { tick, restart(v, offset), confirm(v), sign(v) }
  }

  // No correct lane is in the future, so neither is the horizon (C-2).
  val safety = CORRECT.forall(it => laneHead.get(it) <= time + TOLERANCE)
}
