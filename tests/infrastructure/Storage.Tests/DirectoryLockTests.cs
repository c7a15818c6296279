using System.Diagnostics;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

public sealed class DirectoryLockTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    private string LockFile => Path.Combine(_directory.Path, DirectoryLock.FileName);

    public void Dispose() => _directory.Dispose();

    // On NFS a second kind of lock would conflict with the first.
    [Fact]
    public void One_record_lock_keeps_Kafka_out_even_after_a_refused_attempt_of_this_process()
    {
        if (!OperatingSystem.IsLinux()) return;
        using (DirectoryLock? held = DirectoryLock.TryTake(_directory.Path))
        {
            Assert.NotNull(held);
            Assert.Null(DirectoryLock.TryTake(_directory.Path));
            using FileStream kafka = new(LockFile, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            Assert.Throws<IOException>(() =>
            {
                if (OperatingSystem.IsLinux()) kafka.Lock(0, long.MaxValue);
            });
        }

        using DirectoryLock? again = DirectoryLock.TryTake(_directory.Path);
        Assert.NotNull(again);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public void The_directory_has_the_lock_that_keeps_systemd_from_deleting_its_idle_files()
    {
        if (!OperatingSystem.IsLinux()) return;
        using (DirectoryLock.TryTake(_directory.Path))
        {
            Assert.Equal((false, true), (CanLock("-x"), CanLock("-s")));
        }

        // A child process that another test is just starting may still have the descriptor.
        Assert.True(CanLock("-x", waitSeconds: 60));

        bool CanLock(string kind, int waitSeconds = 0)
        {
            using Process flock = Process.Start("flock", [kind, "-w", $"{waitSeconds}", _directory.Path, "true"]);
            flock.WaitForExit();
            return flock.ExitCode == 0;
        }
    }

    [Fact]
    public void Another_error_is_not_called_a_conflict()
    {
        if (OperatingSystem.IsWindows()) return;
        File.CreateSymbolicLink(LockFile, LockFile);

        Assert.Contains(LockFile, Assert.Throws<IOException>(() => DirectoryLock.TryTake(_directory.Path)).Message);
    }
}
