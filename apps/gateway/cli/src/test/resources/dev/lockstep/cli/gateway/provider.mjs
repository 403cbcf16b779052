// An OpenID provider on the given loopback port, with a new key. Its clients are the users.
import {generateKeyPairSync} from 'node:crypto';
import Provider from 'oidc-provider';

const port = Number(process.argv[2]);
const {privateKey} = generateKeyPairSync('rsa', {modulusLength: 2048});

new Provider(`http://127.0.0.1:${port}`, {
  jwks: {keys: [privateKey.export({format: 'jwk'})]},
  clients: ['ann', 'bob', 'brief'].map(name => ({
    client_id: name,
    client_secret: 'secret',
    grant_types: ['client_credentials'],
    redirect_uris: [],
    response_types: [],
  })),
  ttl: {ClientCredentials: (context, token, client) => client.clientId === 'brief' ? 10 : 600},
  features: {
    devInteractions: {enabled: false},
    clientCredentials: {enabled: true},
    resourceIndicators: {
      enabled: true,
      getResourceServerInfo: (context, audience) => ({scope: '', audience, accessTokenFormat: 'jwt'}),
    },
  },
}).listen(port, '127.0.0.1');
