### Die E-Mails, die die Eingangsstelle versendet.
### Die englische Datei erklärt, wo ein Text erscheint und welche Werte er enthält.

## cover: The e-mails that accompany a letter or an answer.

cover-reference = Ihr Zeichen:
cover-letter = Anbei erhalten Sie unser Schreiben.

cover-for-certificate =
    Anbei erhalten Sie unsere Antwort. Sie ist ein ZIP-Archiv, das für Ihr Zertifikat verschlüsselt ist.
    OpenSSL kann es entschlüsseln. Falls Sie GnuPG (Kleopatra) oder NSS (Thunderbird) verwenden und es damit nicht gelingt, senden wir Ihnen auf Nachricht ein passendes Format.

cover-for-certificate-pkcs1 =
    Anbei erhalten Sie unsere Antwort. Sie ist ein ZIP-Archiv, das für Ihr Zertifikat verschlüsselt ist.
    OpenSSL kann es entschlüsseln. Wenn Ihr Zertifikat einen RSA-Schlüssel hat, können das auch GnuPG (gpgsm, Kleopatra) und NSS (cmsutil).

cover-with-passphrase =
    Anbei erhalten Sie unsere Antwort als verschlüsseltes ZIP-Archiv, das 7-Zip öffnen kann.
    Das Passwort nennen wir Ihnen am Telefon.

## outgoing: The subject of an e-mail.

outgoing-our-case = Unser Zeichen

## restore: The basis of an extended secrecy that a backup lacked.

restore-longer-secrecy = Nach der Wiederherstellung der Eingangsstelle auf den Servern gefunden
