/** With the default values, state sync and pruning would need a chain of 3,000 blocks. */
export const TEST_PARAMS = { snapshotEvery: 10, retainedHeights: 20 } as const;
