using System.Reflection;

namespace KafkaCompatBroker.Tests;

/// <summary>The public surface of a released package must stay: a removed or changed name breaks its users' builds.</summary>
public sealed class PublicSurfaceTests
{
    [Fact]
    public void The_public_surface_is_the_written_one()
    {
        const BindingFlags Declared =
            BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;
        string actual = string.Concat(
            from type in typeof(KafkaBroker).Assembly.GetExportedTypes()
            orderby type.Name
            from line in type.GetMembers(Declared).Where(IsOffered).Select(static member => $"  {member}\n").Order(StringComparer.Ordinal)
                .Prepend($"{type.Name}\n")
            select line);

        // Beside the written one, to be taken over when something new is to stay.
        File.WriteAllText(Path.Combine(AppContext.BaseDirectory, "public-surface.actual.txt"), actual);
        string[] written = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "public-surface.txt"));
        Assert.Equal(written, actual.TrimEnd().Split('\n'));
    }

    private static bool IsOffered(MemberInfo member) => member switch
    {
        MethodBase method => method.IsPublic || method.IsFamily || method.IsFamilyOrAssembly,
        FieldInfo field => field.IsPublic,
        _ => false,
    };
}
