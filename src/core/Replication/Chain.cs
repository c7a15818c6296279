namespace KafkaCompatBroker.Replication;

/// <summary>A node of an intrusive linked list. It can be in one <see cref="Chain{TLink}"/> at a time.</summary>
/// <typeparam name="TLink">The deriving type.</typeparam>
public abstract class ChainLink<TLink>
    where TLink : ChainLink<TLink>
{
    internal TLink? Previous;
    internal TLink? Next;
    internal bool IsChained;
}

/// <summary>An intrusive doubly linked list: inserting and removing need no allocation and no search.</summary>
internal sealed class Chain<TLink>
    where TLink : ChainLink<TLink>
{
    public TLink? First { get; private set; }

    public TLink? Last { get; private set; }

    public int Count { get; private set; }

    /// <summary>Inserts a link after another, or at the head when that is null.</summary>
    public void Insert(TLink link, TLink? previous)
    {
        TLink? next = previous is null ? First : previous.Next;
        link.Previous = previous;
        link.Next = next;
        link.IsChained = true;
        Count++;
        if (previous is null)
        {
            First = link;
        }
        else
        {
            previous.Next = link;
        }

        if (next is null)
        {
            Last = link;
        }
        else
        {
            next.Previous = link;
        }
    }

    /// <summary>Removes a link; false when it is in no list.</summary>
    public bool Remove(TLink link)
    {
        if (!link.IsChained) return false;

        if (link.Previous is null)
        {
            First = link.Next;
        }
        else
        {
            link.Previous.Next = link.Next;
        }

        if (link.Next is null)
        {
            Last = link.Previous;
        }
        else
        {
            link.Next.Previous = link.Previous;
        }

        link.Previous = null;
        link.Next = null;
        link.IsChained = false;
        Count--;
        return true;
    }
}
