using System.Security.Cryptography;
using KafkaCompatBroker.Security.Tls;

namespace KafkaCompatBroker.Security.Tests.Tls;

/// <summary>Stores that keytool made: one with a key, one with the certificate of it.</summary>
public sealed class JksStoreTests
{
    private const string KeyStore =
        "/u3+7QAAAAIAAAABAAAAAQADb3duAAABoosr6QEAAAB/MH0wDgYKKwYBBAEqAhEBAQUABGsJR5ZrYpaURuAb6gOF4zN5ACJcJPHqygUbpQpyRw"
        + "/DYudgeIeBOm80Ud0t50WKT5DaCCMkze9gTXrbSc/Vnz2D2QIG8CmMKMGVfEMLN3MO9MQ1dl+URDSOR//mH9j3IV9Z6lpE/FBh4A8TPwAAAAEA"
        + "BVguNTA5AAAB6DCCAeQwggGKoAMCAQICCQDdgMlIwxybhjAKBggqhkjOPQQDAjBXMQswCQYDVQQGEwJERTEdMAsGA1UEBxMESGVyZTAOBgNVBA"
        + "oTB0V4YW1wbGUxFjAUBgNVBAsTDURhdGEsIFN0cmVhbXMxETAPBgNVBAMTCGJyb2tlci0xMCAXDTI2MTIxODIyMDA0MFoYDzIxMjYxMTI0MjIw"
        + "MDQwWjBXMQswCQYDVQQGEwJERTEdMAsGA1UEBxMESGVyZTAOBgNVBAoTB0V4YW1wbGUxFjAUBgNVBAsTDURhdGEsIFN0cmVhbXMxETAPBgNVBA"
        + "MTCGJyb2tlci0xMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEwvRxh3ODfSAtE/JVlgTHhETQFn6JZ6wMO9FgvsQ8ipGcC1xKDEVMcL6rBGKr"
        + "8KBZ/VUhgOIgKPuCrRi3jP90paM9MDswHQYDVR0OBBYEFBE6nAHtc9QxnfQlR7Z+aSlzosaxMBoGA1UdEQQTMBGCCWxvY2FsaG9zdIcEfwAAAT"
        + "AKBggqhkjOPQQDAgNIADBFAiEA3xl/JqEr3ElrhVeHjSEpPJWWW9lIxkfhfkKOAfXoI9cCIGxqCp4VK1hVJ6s2y/tlGfE5wKSWymwPVK5PQ3mp"
        + "PqygSAnWWmBbI2t9Z8KEJUYpbRegW8o=";

    private const string TrustStore =
        "/u3+7QAAAAIAAAABAAAAAgACY2EAAAGiiyvw5wAFWC41MDkAAAHoMIIB5DCCAYqgAwIBAgIJAN2AyUjDHJuGMAoGCCqGSM49BAMCMFcxCzAJBg"
        + "NVBAYTAkRFMR0wCwYDVQQHEwRIZXJlMA4GA1UEChMHRXhhbXBsZTEWMBQGA1UECxMNRGF0YSwgU3RyZWFtczERMA8GA1UEAxMIYnJva2VyLTEw"
        + "IBcNMjYxMjE4MjIwMDQwWhgPMjEyNjExMjQyMjAwNDBaMFcxCzAJBgNVBAYTAkRFMR0wCwYDVQQHEwRIZXJlMA4GA1UEChMHRXhhbXBsZTEWMB"
        + "QGA1UECxMNRGF0YSwgU3RyZWFtczERMA8GA1UEAxMIYnJva2VyLTEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATC9HGHc4N9IC0T8lWWBMeE"
        + "RNAWfolnrAw70WC+xDyKkZwLXEoMRUxwvqsEYqvwoFn9VSGA4iAo+4KtGLeM/3Sloz0wOzAdBgNVHQ4EFgQUETqcAe1z1DGd9CVHtn5pKXOixr"
        + "EwGgYDVR0RBBMwEYIJbG9jYWxob3N0hwR/AAABMAoGCCqGSM49BAMCA0gAMEUCIQDfGX8moSvcSWuFV4eNISk8lZZb2UjGR+F+Qo4B9egj1wIg"
        + "bGoKnhUrWFUnqzbL+2UZ8TnApJbKbA9Urk9Deak+rKDfyggmWCWJEFHiqdQg1ymSKhM46A==";

    private const string JceKeyStore =
        "zs7OzgAAAAIAAAABAAAAAQADb3duAAABoqt2lEsAAABpMGcwGwYJKwYBBAEqAhMBMA4ECC+8JC381EfvAgInEARIJ2cdoPuQtg3U97U3885GxK"
        + "DSK+MSnpYj+7TgV09pjTmhZZ6H4Ye4I7CAKFbJfkJOk2MnJ7G7ZxxliXz9jvq2+jHli/UglAnUAAAAAQAFWC41MDkAAAE1MIIBMTCB16ADAgEC"
        + "AghwyVLCy+u8wzAKBggqhkjOPQQDAjAMMQowCAYDVQQDEwFhMCAXDTI2MTIyNTA0MzAwNFoYDzIxMjYxMjAxMDQzMDA0WjAMMQowCAYDVQQDEw"
        + "FhMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAELfXtZZMQWBqRSQnJrJIHfKDREgpQbFiKDPM6l20pgW8fABfC83hRxp+2KJzJgfJ/NGsqlxRS"
        + "+64+LbuquOBXdqMhMB8wHQYDVR0OBBYEFG3kuvzft8Oi4l74JLtI2nD/xb0MMAoGCCqGSM49BAMCA0kAMEYCIQCXxTKtUA0j+jBFXfyvp3j8fm"
        + "yTpY+2xO3Vo14zqSs9hgIhALfloFQmMFbSfkv8Px1E0r2DovJwcVAXAB8zWz8jj1cSZCpFV1xlC6nkRn/bgVaVvvuPF6w=";

    [Fact]
    public void The_key_of_a_jceks_store_opens_with_its_password_and_fits_its_certificate()
    {
        byte[] store = Convert.FromBase64String(JceKeyStore);
        StoredKey key = Assert.Single(JksStore.Read(store, "storepass", "keypass1").Keys);
        using ECDsa own = ECDsa.Create();
        own.ImportPkcs8PrivateKey(key.Pkcs8, out _);
        Assert.True(key.Certificates[0].AsSpan().IndexOf(own.ExportSubjectPublicKeyInfo()) > 0);
        Assert.Equal("the password of the key is wrong", Assert.Throws<FormatException>(() => JksStore.Read(store, "storepass")).Message);
    }

    [Fact]
    public void Keys_and_certificates_are_read()
    {
        StoredKey key = Assert.Single(JksStore.Read(Convert.FromBase64String(KeyStore), "storepass", "keypass1").Keys);
        byte[] certificate = Assert.Single(JksStore.Read(Convert.FromBase64String(TrustStore), "trustpass").Trusted);
        Assert.Equal(certificate, Assert.Single(key.Certificates));
        using ECDsa own = ECDsa.Create();
        own.ImportPkcs8PrivateKey(key.Pkcs8, out _);
        Assert.Equal(certificate, Assert.Single(JksStore.Read(Convert.FromBase64String(TrustStore), null).Trusted));
    }

    [Theory]
    [InlineData("wrong", "keypass1")]
    [InlineData("storepass", "wrong")]
    public void A_wrong_password_is_reported(string storePassword, string keyPassword) => Assert.Contains(
        "password",
        Assert.Throws<FormatException>(() => JksStore.Read(Convert.FromBase64String(KeyStore), storePassword, keyPassword)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Fuzzed_keys_are_read_or_rejected() => Fuzz.Bytes(
        [Convert.FromBase64String(KeyStore)],
        static store => Fuzz.RunsWithout<FormatException>(() => JksStore.Read(store, null, "keypass1")));
}
