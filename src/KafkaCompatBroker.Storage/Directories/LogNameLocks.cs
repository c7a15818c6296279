using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// Lets one thread at a time create, delete or promote the log of a name. Each of these takes several steps on the disk, between which
/// the directory of that name is not what the store says. Logs of other names do not wait. Reentrant.
/// </summary>
internal sealed class LogNameLocks
{
    // Only names that are in use have an entry.
    private readonly Dictionary<TopicPartition, (Lock Lock, int Users)> _locks = [];

    public Held Enter(TopicPartition name)
    {
        Lock ofName;
        lock (_locks)
        {
            (ofName, int users) = _locks.TryGetValue(name, out (Lock, int) entry) ? entry : (new Lock(), 0);
            _locks[name] = (ofName, users + 1);
        }

        ofName.Enter();
        return new(this, name);
    }

    private void Exit(TopicPartition name)
    {
        lock (_locks)
        {
            (Lock ofName, int users) = _locks[name];
            ofName.Exit();
            if (users == 1) _locks.Remove(name);
            else _locks[name] = (ofName, users - 1);
        }
    }

    public readonly struct Held(LogNameLocks locks, TopicPartition name) : IDisposable
    {
        public void Dispose() => locks.Exit(name);
    }
}
