using System.Diagnostics;
using KafkaCompatBroker.Security.Kerberos;

namespace KafkaCompatBroker.Broker.Tests.Security;

internal sealed class KerberosFactAttribute : FactAttribute
{
    public KerberosFactAttribute() =>
        Skip = File.Exists("/usr/sbin/kadmin.local") ? null : "needs the packages krb5-kdc and krb5-admin-server";
}

/// <summary>MIT's KDC on loopback with the realm EXAMPLE.TEST, which becomes that of this process.</summary>
internal sealed class TestRealm : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("realm-");
    private readonly Process _kdc;

    public TestRealm()
    {
        int port = Ports.Next();
        File.WriteAllText(PathOf("krb5.conf"), $$"""
            [libdefaults]
            default_realm = EXAMPLE.TEST
            dns_lookup_kdc = false
            dns_canonicalize_hostname = false
            default_rcache_name = file2:{{PathOf("replays")}}
            [realms]
            EXAMPLE.TEST = {
              kdc = 127.0.0.1:{{port}}
              kdc_listen = 127.0.0.1:{{port}}
              kdc_tcp_listen = 127.0.0.1:{{port}}
              database_name = {{PathOf("principals")}}
              key_stash_file = {{PathOf("stash")}}
            }
            """);
        KerberosLibrary.Configure(PathOf("krb5.conf"));
        Run("/usr/sbin/kdb5_util", "create -s -P master");
        _kdc = Start("/usr/sbin/krb5kdc", "-n");
        // The KDC prints one line when it is listening.
        Assert.Contains("starting", _kdc.StandardError.ReadLine(), StringComparison.Ordinal);
    }

    /// <summary>Makes a principal, and gives the login module with its keytab.</summary>
    public string Add(string principal)
    {
        Run("/usr/sbin/kadmin.local", $"addprinc -randkey {principal}");
        Run("/usr/sbin/kadmin.local", $"ktadd -k {PathOf("keytab")} {principal}");
        return Module($"useKeyTab=true storeKey=true keyTab=\"{PathOf("keytab")}\" principal=\"{principal}@EXAMPLE.TEST\"");
    }

    /// <summary>Changes the version number that the KDC has for the key of a principal; the keytab keeps the old one.</summary>
    public void Renumber(string principal) => Run("/usr/sbin/kadmin.local", $"modprinc -kvno 9 {principal}");

    /// <summary>Gets a principal its ticket as a person does, and gives the login module that uses it.</summary>
    public string Kinit(string principal)
    {
        Run("/usr/bin/kinit", $"-k -t {PathOf("keytab")} -c {PathOf("tickets")} {principal}");
        return Module($"useTicketCache=true ticketCache=\"{PathOf("tickets")}\"");
    }

    public void Dispose()
    {
        _kdc.Kill();
        _kdc.Dispose();
        _directory.Delete(recursive: true);
    }

    private static string Module(string options) => $"com.sun.security.auth.module.Krb5LoginModule required {options};";

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);

    private void Run(string program, string arguments)
    {
        using Process process = Start(program, arguments);
        string errors = process.StandardError.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, errors);
    }

    private Process Start(string program, string arguments) => Process.Start(new ProcessStartInfo(program, arguments)
    {
        RedirectStandardError = true,
        RedirectStandardOutput = true,
        Environment = { ["KRB5_CONFIG"] = PathOf("krb5.conf"), ["KRB5_KDC_PROFILE"] = PathOf("krb5.conf") },
    })!;
}
