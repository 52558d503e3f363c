### The e-mails that the intake desk sends.
### CONTRIBUTING.md explains the format, under "Texts and languages".

## cover: The e-mails that accompany a letter or an answer.

cover-reference = Your reference:
cover-letter = Please find our letter attached.

cover-for-certificate =
    Our answer is attached. It is a ZIP archive that is encrypted to your certificate.
    OpenSSL can decrypt it. If you use GnuPG (Kleopatra) or NSS (Thunderbird) and it cannot, tell us, and we will send a form that it can.

cover-for-certificate-pkcs1 =
    Our answer is attached. It is a ZIP archive that is encrypted to your certificate.
    OpenSSL can decrypt it. If your certificate has an RSA key, so can GnuPG (gpgsm, Kleopatra) and NSS (cmsutil).

cover-with-passphrase =
    Our answer is attached as an encrypted ZIP archive, which 7-Zip can open.
    We will give you the passphrase by telephone.

## outgoing: The subject of an e-mail.

outgoing-our-case = Our case

## restore: The basis of an extended secrecy that a backup lacked.

restore-longer-secrecy = Found in the vaults after the desk was restored
