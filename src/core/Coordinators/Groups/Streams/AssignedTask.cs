namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// A task: one partition of a subtopology, which one member processes at a time. An active task has the epoch in which it was assigned;
/// other tasks have epoch 0.
/// </summary>
internal readonly record struct AssignedTask(string Subtopology, int Partition, int Epoch = 0) : IComparable<AssignedTask>
{
    public int CompareTo(AssignedTask other)
    {
        int order = string.CompareOrdinal(Subtopology, other.Subtopology);
        return order != 0 ? order : Partition.CompareTo(other.Partition);
    }
}
