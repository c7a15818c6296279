// These tests wait for elections and time-outs about half of the time, so that four at once load two cores better than two.
[assembly: CollectionBehavior(MaxParallelThreads = 4)]
