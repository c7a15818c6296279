using System.Reflection;
using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Testing;

/// <summary>
/// Adds up the sizes of the objects that one object keeps alive. The size of the whole heap cannot tell that in a process with other
/// tests, because pools and timers free what those have left behind at any later time.
/// </summary>
public sealed class ReachableBytes
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, FieldInfo[]> _fields = [];
    private readonly Stack<object> _unvisited = new();
    private long _bytes;

    public static long From(object root)
    {
        ReachableBytes walk = new();
        walk.Add(root);
        while (walk._unvisited.TryPop(out object? next)) walk.Visit(next);
        return walk._bytes;
    }

    // The runtime's description of a type begins with the size of an element and that of an instance without elements.
    private static long SizeOf(object instance)
    {
        nint type = instance.GetType().TypeHandle.Value;
        long elements = instance switch { string text => text.Length, Array array => array.LongLength, _ => 0 };
        return (Marshal.ReadInt32(type, 4) + (elements * (ushort)Marshal.ReadInt16(type)) + 7) & ~7;
    }

    // These lead to objects that belong to the whole process.
    private static bool IsShared(object instance) =>
        instance is MemberInfo or Assembly or Thread or ExecutionContext or SynchronizationContext or TaskScheduler or ITimer;

    private void Add(object instance)
    {
        if (IsShared(instance) || !_seen.Add(instance)) return;
        _bytes += SizeOf(instance);
        _unvisited.Push(instance);
    }

    private void Visit(object instance)
    {
        if (instance is Array array && array.GetType().GetElementType() is { } element && HasReferences(element))
        {
            foreach (object? item in array) Follow(item, element);
        }

        foreach (FieldInfo field in FieldsOf(instance.GetType())) Follow(field.GetValue(instance), field.FieldType);
    }

    private void Follow(object? value, Type declared)
    {
        if (value is null) return;
        if (declared.IsValueType) Visit(value);
        else Add(value);
    }

    private bool HasReferences(Type type) =>
        !type.IsPrimitive && !type.IsPointer && !type.IsFunctionPointer && (!type.IsValueType || FieldsOf(type).Length > 0);

    private FieldInfo[] FieldsOf(Type? type)
    {
        if (type is null) return [];
        if (_fields.TryGetValue(type, out FieldInfo[]? known)) return known;
        return _fields[type] = [.. type.GetFields(Declared).Where(field => HasReferences(field.FieldType)), .. FieldsOf(type.BaseType)];
    }
}
