namespace KafkaCompatBroker.Protocol.Types;

/// <summary>
/// Finds how many elements pass a test, where all that pass stand before all that fail. The caller writes the loop, so that it can search
/// any collection without a delegate: <c>while (!search.IsDone) search.Narrow(offsets[search.Middle] &lt; wanted);</c>
/// </summary>
public ref struct BinarySearch(int count)
{
    // The elements from here on fail.
    private int _end = count;

    /// <summary>The elements before this index pass. When the search is done, no other does.</summary>
    public int Passing { get; private set; }

    public readonly bool IsDone => Passing >= _end;

    /// <summary>The index to test next.</summary>
    public readonly int Middle => (Passing + _end) >>> 1;

    public void Narrow(bool middlePasses)
    {
        if (middlePasses) Passing = Middle + 1;
        else _end = Middle;
    }
}
