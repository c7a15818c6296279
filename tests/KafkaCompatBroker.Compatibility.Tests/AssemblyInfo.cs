// Most of these tests wait for brokers, JVMs and time-outs, so that five at once load two cores better than one.
[assembly: CollectionBehavior(MaxParallelThreads = 5)]
[assembly: AssemblyTrait("Group", "Slow")]
