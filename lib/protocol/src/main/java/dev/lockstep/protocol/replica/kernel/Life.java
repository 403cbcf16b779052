package dev.lockstep.protocol.replica.kernel;

import dev.lockstep.protocol.message.Batch;
import dev.lockstep.protocol.message.Certificate;
import dev.lockstep.protocol.message.Request;
import dev.lockstep.protocol.view.View;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells the events of life to those who listen, in the order in which they were added: the one who
 * puts a replica together fixes it, and sees all of it at one place.
 */
public final class Life implements DeliveryListener, RegencyListener, ViewListener {
  private final List<DeliveryListener> onDelivery = new ArrayList<>();
  private final List<RegencyListener> onRegency = new ArrayList<>();
  private final List<ViewListener> onView = new ArrayList<>();

  public void add(DeliveryListener listener) {
    onDelivery.add(listener);
  }

  public void add(RegencyListener listener) {
    onRegency.add(listener);
  }

  public void add(ViewListener listener) {
    onView.add(listener);
  }

  @Override
  public void onApplied(long instance, List<Request> requests) {
    onDelivery.forEach(each -> each.onApplied(instance, requests));
  }

  @Override
  public void onInstance(long instance) {
    onDelivery.forEach(each -> each.onInstance(instance));
  }

  @Override
  public void onDelivered() {
    onDelivery.forEach(DeliveryListener::onDelivered);
  }

  @Override
  public void onAdopted(long instance) {
    onDelivery.forEach(each -> each.onAdopted(instance));
  }

  @Override
  public void onProved() {
    onDelivery.forEach(DeliveryListener::onProved);
  }

  @Override
  public void onInstalled(long regency) {
    onRegency.forEach(each -> each.onInstalled(regency));
  }

  @Override
  public void onProvedDecision(Certificate certificate) {
    onRegency.forEach(each -> each.onProvedDecision(certificate));
  }

  @Override
  public void onSynced(List<Batch> values) {
    onRegency.forEach(each -> each.onSynced(values));
  }

  @Override
  public void onKnown(View view) {
    onView.forEach(each -> each.onKnown(view));
  }

  @Override
  public void onEntered(View view) {
    onView.forEach(each -> each.onEntered(view));
  }

  @Override
  public void onCertified(View view) {
    onView.forEach(each -> each.onCertified(view));
  }
}
